-- Does nothing, and so fails only where every script does: on a replica.
return 1
