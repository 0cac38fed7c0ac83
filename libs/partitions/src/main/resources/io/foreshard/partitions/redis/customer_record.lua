return customer_record(ARGV[1])
