package io.foreshard.simulation;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** A rule of the protocol that can be taken away, to prove that the simulation would notice. */
enum Bug {
    /** The freeze answers while writes that were admitted are still in flight. */
    FINAL_VERSION_BEFORE_DRAIN,
    /** An abort thaws and drops without having moved the record to ABORTING. */
    THAW_WITHOUT_CAS,
    /** Stores obey every command. */
    NO_FENCE_CHECK,
    /** An attempt that was thawed or dropped is still obeyed. */
    CLOSED_ATTEMPT_OBEYED,
    /** A PREPARED store answers a lower epoch with its own. */
    PREPARED_NAMES_EPOCH,
    /** The epoch of an attempt is the map's plus one, and so the one of an aborted attempt again. */
    EPOCH_REUSED_AFTER_ABORT,
    /** A store that starts again has forgotten that it was frozen. */
    FREEZE_NOT_DURABLE,
    /** The source still answers strict reads during the commit. */
    READS_DURING_COMMIT,
    /** The target serves clients that know of the commit before the final copy has come. */
    SHADOW_TAKEN_FOR_PREPARED,
    /** The clean-up removes the owner record with the copy. */
    CLEANUP_REMOVES_OWNER_RECORD,
    /** The clean-up deletes whatever is there. */
    DELETE_SKIPS_FENCE,
    /** A batch has an effect, and leaves no receipt. */
    BATCH_LEAVES_NO_RECEIPT,
    /** A store applies a batch although it holds this or a later number of its sender. */
    OLD_BATCH_APPLIED,
    /** A store applies a batch however long it has been on its way. */
    LATE_BATCH_APPLIED,
    /** An inquiry that finds no receipt leaves none, so the batch can still arrive. */
    INQUIRY_CANCELS_NOTHING,
    /** A sender asks the key's present home about a batch that another store has got. */
    INQUIRY_FOLLOWS_KEY,
    /** A sender continues after a batch without an answer, and so replaces its receipt. */
    UNANSWERED_SENDER_REUSED,
    /** A missing receipt counts although it may have been forgotten by then. */
    FORGOTTEN_RECEIPT_TAKEN_FOR_NONE,
    /** A missing receipt counts although the store has been restored, or has failed over. */
    RESTORED_STORE_CLEARS_WRITE,
    /** A write is reported by its last refusal, although an earlier attempt got no answer. */
    REFUSAL_HIDES_UNANSWERED_ATTEMPT,
    /** A pool sends a write twice, and the sidecar does not learn of it. */
    POOL_REPEATS_WRITE,
    /** A cache trusts the change log for a copy that its store does not track. */
    UNTRACKED_COPY_TRUSTED,
    /** A fill goes into the cache whatever happened since it was asked for. */
    CACHE_FILL_WITHOUT_TOKEN,
    /** The same for a copy that is fetched again after a change. */
    REFRESH_WITHOUT_TOKEN,
    /** A customer without data is assigned to its next home before the present one knows. */
    NEXT_HOME_ASSIGNED_FIRST,
    /** Two regions that create a customer at the same time each reserve an epoch of their own. */
    FIRST_HOME_WITHOUT_AGREEMENT,
    /** The next home of a customer opens without having learned which items exist. */
    HANDOVER_DISOWNS_NOTHING,
    /** A handover leaves out the items that were deleted or have expired. */
    HANDOVER_FORGETS_TOMBSTONES,
    /** A handover goes by the items that it listed before the present home had closed. */
    HANDOVER_LISTS_BEFORE_CLOSING,
    /** The items that stay at the present home get no record of their own there. */
    HANDOVER_KEEPS_NOTHING,
    /** An item that is frozen during a handover depends on its customer again after the thaw. */
    FROZEN_ITEM_STILL_INHERITS,
    /** The items that stay at the present home get no entry in the map. */
    HANDOVER_WRITES_NO_ENTRIES,
    /** A process that is late keeps items although the customer has been handed back. */
    LATE_KEEP_OBEYED,
    /** A process that is late disowns an item that was created after its handover. */
    LATE_DISOWN_OBEYED,
    /** A process that is late writes entries although its reservation is gone. */
    LATE_ENTRIES_WRITTEN,
    /** A process completes a handover as if the customer had no items. */
    HANDOVER_READ_AS_ASSIGNMENT,
    /** A first write whose customer is not placed in time goes to the home by the rule, although a policy forbids that. */
    LATE_FIRST_HOME_IGNORES_POLICY,
    /** A policy is checked for a customer's first item only. */
    LATER_ITEMS_IGNORE_POLICY,
    /** Items that exist stay where a new policy forbids them. */
    POLICY_MOVES_NOTHING,
    /** A conditional write takes effect whatever the version is. */
    VERSION_NOT_COMPARED,
    /** A conditional write compares only the version, which the next life of its key can have too. */
    PAUSED_TRANSACTION_COMMITS,
    /** A watch takes the same version under another epoch for a move, without a look at the customer's epoch. */
    SECOND_LIFE_TAKEN_FOR_MOVE,

    /** The old copy is deleted after the cooldown without a look at the new home. */
    COOLDOWN_DELETES_UNCONFIRMED,
    /** An abort drops the target's copy without a look at the home. */
    ABORT_DROPS_UNCONFIRMED,
    /** The audit of a restored store fences no item. */
    AUDIT_IGNORES_ITEMS,
    /** It leaves the store as the home of customers' new items. */
    AUDIT_IGNORES_CUSTOMERS,
    /** It lets a move commit whose freeze the store has lost. */
    AUDIT_IGNORES_MIGRATIONS,
    /** A store stays open during its audit although its stamp is older than the confirmed one. */
    AUDIT_SERVES_OLDER_STAMP,
    /** It stays open although it is not the server that the process has admitted. */
    AUDIT_SERVES_OTHER_SERVER,
    /** It stays open after the audit has found a lost move. */
    AUDIT_SERVES_AFTER_FINDING,
    /** It stays open after the audit of another process has found one. */
    AUDIT_IGNORES_NOTED_SETBACK,
    /** A process takes any change of the proof for the completed audit of another process. */
    SUPERSEDED_AUDIT_ACCEPTS_STORE,
    /** A look-up takes the store in which an item is frozen for its home. */
    FROZEN_ITEM_CLAIMED,
    /** A look-up takes a prepared copy for the home. */
    PREPARED_COPY_CLAIMED,
    /** A look-up takes a shadow for the home. */
    SHADOW_CLAIMED,
    /** A look-up takes a former home for the present one. */
    RELEASED_ITEM_CLAIMED,
    /** A look-up takes a store that has no record of an item for its home. */
    UNASSIGNED_ITEM_CLAIMED,
    /** A customer is listed by a store that only owns one of its items. */
    LISTED_WITHOUT_CUSTOMERS_HOME,
    /** A look-up believes a store whose stamp is of another incarnation. */
    RESTARTED_STORE_BELIEVED,
    /** A look-up believes a store that has no stamp or hides its incarnation, without a comparison with etcd. */
    UNPROVEN_STORE_BELIEVED,
    /** A store is judged only when its claim is used. */
    CLAIM_FROM_BEFORE_AUDIT_COUNTS,
    /** A store is judged only when it is asked for its claim. */
    CLAIM_FROM_AFTER_RESTORE_COUNTS,
    /** A restored store vouches for its old snapshot of the policies once it is audited. */
    RESTORED_SNAPSHOT_USED,
    /** A policy counts as in force although a store has an earlier snapshot. */
    IN_FORCE_IGNORES_STORES,
    /** New key rules are used although a store vouches for others. */
    KEY_RULES_IGNORE_STORES,
    /** A snapshot is written before etcd has an acknowledgement that covers it. */
    SNAPSHOT_WRITTEN_UNANNOUNCED,
    /** A late writer replaces a snapshot that it has not seen. */
    SNAPSHOT_REPLACED_UNCOMPARED,
    /** A writer goes by an acknowledgement that is older than the policies and key rules that it copies. */
    RECEIPT_READ_BEFORE_POLICIES,
    /** An acknowledgement is written while a sidecar may still go by the earlier snapshot. */
    LOAN_NOT_AWAITED,
    /** A sidecar goes by a snapshot after its read lease has ended. */
    LOAN_NEVER_ENDS,
    /** A writer believes a restored store that no read lease is running. */
    RESTORE_FORGETS_LOAN,
    /** A store gets its first acknowledgement before it has shown that it takes writes. */
    READ_ONLY_STORE_GETS_RECEIPT,
    /** A store that has lost everything counts as up to date, although its acknowledgement holds changes back. */
    EMPTIED_STORE_PASSES,
    /** A sidecar stops renewing its read lease when it has read etcd, and not when etcd has its acknowledgement. */
    LOAN_ENDS_BEFORE_RECEIPT,

    /** A repair does not see the old copies. */
    REPAIR_IGNORES_OLD_COPIES,
    /** A key that was forgotten begins with version 1 again. */
    NO_VERSION_FLOOR,
    /** No log entry shows caches that a key was forgotten, so they keep trusting the log of its former home. */
    FORGETTING_LOGS_NOTHING,
    /** A key is forgotten although it has a value. */
    LIVE_KEY_FORGOTTEN,
    /** A record is forgotten although a command has reached it. */
    FENCED_RECORD_FORGOTTEN,
    /** A former home forgets where the key has gone. */
    REDIRECT_FORGOTTEN,
    /** A store forgets records after it has closed for their customer. */
    CLOSED_HOME_FORGETS,
    /** A migration relies on a record that may be forgotten. */
    MOVE_PINS_NOTHING,
    /** So does a handover that transfers records before the closing. */
    HANDOVER_PINS_NOTHING,
    /** So does the refusal of an assignment. */
    REFUSED_ASSIGNMENT_PINS_NOTHING,
    /** A store obeys a late freeze or shadow whose fence it has removed. */
    LATE_COMMAND_PASSES_HORIZON,
    /** A store obeys a late step of a change of a home, although it has forgotten what stopped that step. */
    LATE_HOME_PASSES_HORIZON,
    /** A fence is removed before the horizon has reached it. */
    FENCE_REMOVED_ABOVE_HORIZON,
    /** The horizon passes a reservation that is still open. */
    HORIZON_PASSES_OPEN_RESERVATION,
    /** A store obeys a late order to forget a key, which has a new life by then. */
    LATE_FORGETTING_OBEYED,
    /** A retirement goes by a look at the home instead of a freeze. */
    RETIRED_WITHOUT_FREEZE,
    /** A retirement overlooks that a frozen key has a value. */
    LIVE_KEY_RETIRED,
    /** A retirement leaves the version floors as they are. */
    RETIREMENT_RAISES_NO_FLOOR,
    /** Migrations and changes of homes begin although their customer is marked. */
    MARKS_IGNORED,
    /** The entry of a customer is removed although it names another home than the default rule. */
    CUSTOMER_RETIRED_AWAY_FROM_RULE,
    /** A process restores an entry that was removed on purpose. */
    RETIRED_ENTRY_RESTORED,
    /** The audit of a restored store leaves the records that were retired since its backup. */
    AUDIT_IGNORES_RETIREMENTS,
    /** A key that is written while its customer is being copied is not sent again. */
    WRITE_DURING_COPY_UNNOTED,
    /** The target of a customer takes a page that does not continue at its position. */
    PAGE_TAKEN_OUT_OF_ORDER,
    /** The pass during which a customer is frozen counts as the last one. */
    PASS_BEFORE_FREEZE_IS_LAST,
    /** The target of a customer keeps what earlier stays have left there. */
    TARGET_NOT_CLEARED,
    /** The target of a customer does not learn of the keys that live elsewhere. */
    KEYS_ELSEWHERE_NOT_SENT,
    /** A key that other stores have records of may be forgotten by its customer's next home alone. */
    COPY_LOSES_PIN,
    /** The home by the rule deletes the old copies of a customer, and gives their versions out again. */
    OLD_COPY_RAISES_NO_FLOOR,
    /** A store forgets keys while their customer is being copied. */
    COPYING_HOME_FORGETS,
    /** No log entry shows caches that the keys of a customer are leaving. */
    COPY_LOGS_NOTHING,
    /** A store tracks keys for caches while their customer is being copied. */
    TRACKED_DURING_COPY,
    /** A late step begins an attempt to migrate a customer that has ended. */
    CUSTOMER_HAS_NO_FENCE,
    /** A store replaces a record of a customer that the executor has not seen. */
    CUSTOMER_SWAPPED_UNCOMPARED,
    /** A customer migrates without waiting for the migrations of its keys. */
    CUSTOMER_AWAITS_NO_KEY,
    /** A key begins to migrate while its customer does. */
    KEY_MIGRATES_WITH_CUSTOMER,
    /** A customer is handed over while it has a migration. */
    HANDOVER_DURING_MIGRATION,
    /** Keys lose their entries although their store still owns them at the old epoch. */
    ENTRIES_REMOVED_UNGATHERED,
    /** A store applies joint writes one by one, without checking all of them first. */
    JOINT_WRITES_NOT_CHECKED,
    /** The commit compares the map and not the record. */
    COMMIT_WITHOUT_CLAIM;

    /** How it is named on the command line. */
    String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static Optional<Bug> of(String id) {
        return Arrays.stream(values()).filter(bug -> bug.id().equals(id)).findFirst();
    }
}
