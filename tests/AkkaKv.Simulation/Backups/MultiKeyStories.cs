namespace AkkaKv.Simulation.Backups;

/// <summary>Command sequences on keys of two slots, in which every command changes data, as in a replication stream.</summary>
internal static class MultiKeyStories
{
    private static readonly string[] Stories =
    [
        "INCR @a:n; APPEND @b:t @n; RPUSH @a:l @n x@n y@n; LMOVE @a:l @b:l LEFT RIGHT; RPUSH @b:l z; RPOPLPUSH @a:l @b:l; LMOVE @b:l @a:l RIGHT LEFT",
        "SET @a:r @n PXAT 4000000000000; RENAME @a:r @b:r; INCR @b:r; RENAMENX @b:r @a:r@n; COPY @a:r@n @b:c DB 2 REPLACE",
        "SADD @a:s @n x; SMOVE @a:s @b:s @n; SUNIONSTORE @b:u @a:s @b:u @a:none; SDIFFSTORE @a:d @b:s @a:s; SINTERSTORE @b:i @a:s @b:u",
        "ZINCRBY @a:z 1 m@n; ZUNIONSTORE @b:z 2 @a:z @b:z WEIGHTS 2 1; ZRANGESTORE @a:zr @b:z 0 1; ZDIFFSTORE @a:zd 2 @b:z @a:zr; "
            + "ZINTERSTORE @b:zi 2 @a:z @a:z",
        "MSET @a:m @n @b:m2 x; BITOP XOR @b:x @a:m @b:x; MSETNX @a:e@n 1 @b:f@n 2; MSETEX 2 @a:e@n 3 @b:f@n 4 XX PXAT 4000000000000; DEL @a:m @b:f@n",
        "PFADD @a:p @n; PFMERGE @b:p @a:p; RPUSH @a:o @n 3; SORT @a:o DESC STORE @b:sorted",
        "GEOADD @a:g 13 38 m@n; GEOSEARCHSTORE @b:gs @a:g FROMLONLAT 13 38 BYRADIUS 1 km; GEORADIUS @a:g 13 38 1 km STOREDIST @b:gr",
        "HSET @a:h f @n; HPEXPIREAT @a:h 4000000000000 FIELDS 1 f; RENAME @a:h @b:h@n",
        "JSON.MSET @a:j $ [@n] @b:j $ [1]; JSON.ARRAPPEND @b:j $ @n; CMS.INITBYDIM @a:k@n 9 2; CMS.INITBYDIM @b:k@n 9 2; CMS.INCRBY @a:k@n x 2; "
            + "CMS.MERGE @b:k@n 1 @a:k@n",
        "TDIGEST.CREATE @a:q@n; TDIGEST.ADD @a:q@n 1 @n; TDIGEST.MERGE @b:q@n 1 @a:q@n",
    ];

    public static int Count => Stories.Length;

    /// <summary>The commands of one story, with two hash tags for @a and @b, and a fresh number for @n.</summary>
    public static string[] Lines(int story, string a, string b, int number) =>
        Stories[story].Replace("@a", $"{{{a}}}").Replace("@b", $"{{{b}}}").Replace("@n", $"{number}").Split("; ");
}
