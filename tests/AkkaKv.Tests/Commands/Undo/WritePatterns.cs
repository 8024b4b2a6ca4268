namespace AkkaKv.Tests.Commands.Undo;

/// <summary>
/// Patterns of all write commands. <c>@</c> stands for a key, <c>?</c> for a digit, <c>#</c> for a number up to the size of the values, <c>~</c> for a text,
/// and <c>%</c> for the dump of a key. A semicolon separates commands.
/// </summary>
internal static class WritePatterns
{
    public static readonly string[] Keys = ["a", "b", "c", ""];

    public static readonly string[] OfAnyKey =
    [
        "DEL @", "UNLINK @ @", "RENAME @ @", "RENAMENX @ @", "COPY @ @ REPLACE", "COPY @ @ DB 1 REPLACE", "MOVE @ 1",
        "SELECT 1;MOVE @ 0;DEL @;SELECT 0", "EXPIRE @ 900", "PEXPIRE @ ?", "EXPIREAT @ 1800000000", "PEXPIREAT @ 1800000000000", "PERSIST @",
        "RESTORE @ 0 % REPLACE", "RESTORE-ASKING @ 900000 % REPLACE", "SET a ~;DEL a",
    ];

    /// <summary>The first pattern of each type makes its values grow.</summary>
    public static readonly Dictionary<string, string[]> ByType = new()
    {
        ["strings"] =
        [
            "SETRANGE @ # ~",
            "SET @ ~", "SET @ # PX 900000", "SET @ ~ KEEPTTL", "SETNX @ ~", "SETEX @ 900 ~", "PSETEX @ 900000 #", "GETSET @ #", "GETDEL @",
            "GETEX @ PERSIST", "GETEX @ EX 700", "APPEND @ ~", "SETRANGE @ #0 ~", "MSET @ # @ #", "MSETNX @ #", "MSETEX 1 @ # EX 100", "INCR @",
            "DECR @", "INCRBY @ #", "DECRBY @ #", "INCRBYFLOAT @ 0.5", "INCREX @ BYINT 2 EX 100", "DELEX @ IFNE x", "SET @ x;DELIFEQ @ x",
            "SETBIT @ #0 1", "SETBIT @ # 0", "BITFIELD @ SET i64 # -1 INCRBY u9 #0 7", "BITOP XOR @ @ @",
        ],
        ["hyperloglogs"] =
        [
            "PFADD @ ~ ~ ~",
            "PFMERGE @ @ @", "PFCOUNT @", "PFDEBUG TODENSE @",
        ],
        ["hashes"] =
        [
            "HSET @ f# ~",
            "HMSET @ f# # f# ~", "HSETNX @ f# ~", "HDEL @ f# f# f?", "HINCRBY @ n? 3", "HINCRBYFLOAT @ r? 0.5", "HEXPIRE @ 900 FIELDS 2 f# f?",
            "HPEXPIRE @ ? FIELDS 2 f# f#", "HEXPIREAT @ 1800000000 FIELDS 2 f# f?", "HPEXPIREAT @ 1800000000000 FIELDS 2 f# f?",
            "HPERSIST @ FIELDS 3 f? f? f?", "HGETDEL @ FIELDS 1 f#", "HGETEX @ PX 50 FIELDS 1 f#", "HSETEX @ PX 50 FIELDS 2 f? ~ f# ~",
            "HSETEX @ KEEPTTL FIELDS 1 f? ~", "HIMPORT SET @ fields ~ #", "FT.ADD documents @ 1 REPLACE FIELDS f1 ~", "FT.DEL documents @",
        ],
        ["sets"] =
        [
            "SADD @ #",
            "SADD @ ~ m#", "SREM @ # # m#", "SPOP @", "SPOP @ #", "SMOVE @ @ #", "SUNIONSTORE @ @ @", "SINTERSTORE @ @ @", "SDIFFSTORE @ @ @",
        ],
        ["sorted sets"] =
        [
            "ZADD @ # m#",
            "ZADD @ -0 m? 0 m? ? ~", "ZINCRBY @ 1.5 m#", "ZREM @ m# m#", "ZPOPMIN @ ?", "ZPOPMAX @ #", "BZPOPMIN @ 1", "BZPOPMAX @ 1",
            "ZMPOP 1 @ MIN", "BZMPOP 1 1 @ MAX", "ZREMRANGEBYRANK @ ? #", "ZREMRANGEBYSCORE @ # #", "ZREMRANGEBYLEX @ - [m#", "ZUNIONSTORE @ 2 @ @",
            "ZINTERSTORE @ 2 @ @", "ZDIFFSTORE @ 2 @ @", "ZRANGESTORE @ @ 0 #", "ZMOVE @ @ BYSCORE 1 (#", "BZMOVE @ @ MAX 1 COUNT 2",
            "ZMOVEMEMBER @ @ MEMBERS 2 m# m#",
        ],
        ["places"] =
        [
            "GEOADD @ 1.# 2.# m#",
            "GEORADIUS @ 1.5 2.5 50 km STORE @", "GEORADIUSBYMEMBER @ m# 50 km STORE @", "GEOSEARCHSTORE @ @ FROMLONLAT 1.5 2.5 BYRADIUS 50 km",
        ],
        ["lists"] =
        [
            "RPUSH @ ~ ?",
            "LPUSH @ ~ ?", "LPUSHX @ ~", "RPUSHX @ ?", "LPOP @", "RPOP @", "LPOP @ #0", "RPOP @ #", "BLPOP @ 1", "BRPOP @ 1", "LMPOP 1 @ LEFT",
            "BLMPOP 1 1 @ RIGHT", "LSET @ # ~", "LINSERT @ BEFORE ? ~", "LINSERT @ AFTER ? ~", "LREM @ ? ?", "LREM @ -# ?", "LTRIM @ # -#",
            "LMOVE @ @ LEFT RIGHT", "BLMOVE @ @ LEFT LEFT 1", "RPOPLPUSH @ @", "BRPOPLPUSH @ @ 1", "LMOVEM @ @ LEFT LEFT COUNT 2 OBO",
            "BLMOVEM @ @ LEFT RIGHT 1 EXACTLY 2 BULK", "SORT @ ALPHA STORE @",
        ],
        ["streams"] =
        [
            "XADD @ 1-* f ~;XGROUP CREATE @ g 0;XREADGROUP GROUP g c? COUNT 1 STREAMS @ >",
            "XADD @ MAXLEN # * f ~", "XADD @ IDMP p? i? * f ~", "XCFGSET @ IDMP-MAXSIZE ?", "XIDMPRECORD @ p i# 1-#", "XDEL @ 1-# 1-#",
            "XDELEX @ DELREF IDS 1 1-#", "XTRIM @ MINID 1-#", "XTRIM @ MAXLEN # DELREF", "XTRIM @ MAXLEN # ACKED", "XSETID @ 1-#0",
            "XGROUP DESTROY @ g", "XGROUP SETID @ g 1-#", "XGROUP CREATECONSUMER @ g c#", "XGROUP DELCONSUMER @ g c?",
            "XREADGROUP GROUP g c? COUNT 3 STREAMS @ 0", "XREADGROUP GROUP g c? COUNT 3 CLAIM 0 STREAMS @ >", "XACK @ g 1-# 1-#",
            "XACKDEL @ g IDS 1 1-#", "XCLAIM @ g c? 0 1-# 1-# FORCE", "XAUTOCLAIM @ g c? 0 1-# COUNT 3", "XNACK @ g FAIL IDS 3 1-# 1-? 1-?",
            "XADD @ IDMP p i? * f ~;XADD @ IDMP p i? * f ~;XADD @ IDMPAUTO p * f ~",
        ],
        ["arrays"] =
        [
            "ARSET @ # ~ #",
            "ARMSET @ #000 ~ # 1.5", "ARINSERT @ ~", "ARSEEK @ #", "ARRING @ 1# ~", "ARDEL @ # #", "ARDELRANGE @ # #",
        ],
        ["documents"] =
        [
            "JSON.SET @ $ {'o':{},'a':[],'n':1,'s':'x','b':true} NX;JSON.SET @ $.o.m# {'t':'~','l':[#]};JSON.ARRAPPEND @ $.a '~'",
            "JSON.SET @ $.a[#] #", "JSON.SET @ $.o {}", "JSON.MSET @ $.n 2 @ $.o.m#.t 1", "JSON.MERGE @ $.o {'m#':null,'m#':{'u':1}}",
            "JSON.DEL @ $.o.m#", "JSON.DEL @ $.a[#]", "JSON.DEL @ $.a[?,#]", "JSON.FORGET @ $.o.m#.t", "JSON.CLEAR @ $.o.m#", "JSON.CLEAR @ $.a",
            "JSON.ARRINSERT @ $.a ? 1 '~'", "JSON.ARRAPPEND @ $..l #", "JSON.ARRPOP @ $.a #", "JSON.ARRTRIM @ $.a ? -1?", "JSON.NUMINCRBY @ $.n #",
            "JSON.NUMMULTBY @ $.n 0.5", "JSON.NUMPOWBY @ $.n 0.5", "JSON.STRAPPEND @ $.s '~'", "JSON.TOGGLE @ $.b",
            "JSON.DEL @ $.o['m#','m#','m#','m?']", "JSON.DEL @ $.o.*", "JSON.DEL @ $.o;JSON.SET @ $.o {} NX", "JSON.ARRTRIM @ $.a # -#",
            "JSON.SET @ $ {'o':{},'a':[],'n':#,'s':'~','b':true}",
        ],
        ["bloom filters"] =
        [
            "BF.ADD @ ~",
            "BF.RESERVE @ 0.01 5", "BF.MADD @ ~ ~ ~", "BF.INSERT @ ITEMS ~ ~", "BF.LOADCHUNK @ 4 ab?",
        ],
        ["cuckoo filters"] =
        [
            "CF.INSERT @ CAPACITY 16 ITEMS #",
            "CF.RESERVE @ 8", "CF.ADD @ ~", "CF.ADDNX @ ~", "CF.INSERTNX @ ITEMS ~ ~ ~ ~", "CF.DEL @ #", "CF.COMPACT @", "CF.LOADCHUNK @ 4 ab?",
        ],
        ["count-min sketches"] =
        [
            "CMS.INITBYDIM @ 200 3;CMS.INCRBY @ ~ 1?",
            "CMS.INITBYPROB @ 0.1 0.1", "CMS.MERGE @ 2 @ @",
        ],
        ["top-k lists"] =
        [
            "TOPK.RESERVE @ 5;TOPK.ADD @ ~",
            "TOPK.INCRBY @ ~ 1#",
        ],
        ["t-digests"] =
        [
            "TDIGEST.CREATE @;TDIGEST.ADD @ # #",
            "TDIGEST.MERGE @ 1 @", "TDIGEST.RESET @",
        ],
        ["time series"] =
        [
            "TS.ADD @ #? # CHUNK_SIZE 64 DUPLICATE_POLICY SUM LABELS kind ?",
            "TS.CREATE @", "TS.ADD @ #?? #", "TS.MADD @ #? 1 @ #? 2", "TS.INCRBY @ 1 TIMESTAMP #??", "TS.DECRBY @ 1 TIMESTAMP #??", "TS.DEL @ #? #?",
            "TS.ALTER @ RETENTION #0 LABELS kind ?", "TS.CREATERULE @ @ AGGREGATION avg 7", "TS.CREATERULE a b AGGREGATION sum 9",
            "TS.DELETERULE a b",
        ],
        ["vector sets"] =
        [
            "VADD @ VALUES 3 1# # # e# EF 10",
            "VADD @ VALUES 3 1 # # e? SETATTR {'n':#}", "VSETATTR @ e# {'n':#}", "VREM @ e#", "VREM @ e?",
        ],
        ["suggestions"] =
        [
            "FT.SUGADD @ w# 1#",
            "FT.SUGADD @ w# 2 INCR PAYLOAD ~", "FT.SUGDEL @ w#",
        ],
    };

    /// <summary>Writes that take grown values to their other encodings, one after another.</summary>
    public static readonly Dictionary<string, string[]> Conversions = new()
    {
        ["strings"] = ["SET @ #", "SET @ x", "SETRANGE @ 20000 x"],
        ["hyperloglogs"] = ["PFDEBUG TODENSE @"],
        ["hashes"] = ["HSETEX @ EX 900 FIELDS 2 f1 # f# #"],
        ["sets"] = ["SADD @ m#"],
        ["streams"] = ["XCFGSET @ IDMP-MAXSIZE 2;XADD @ IDMP p i1 * f ~;XADD @ IDMP p i2 * f ~"],
        ["documents"] = [$"JSON.STRAPPEND @ $.s '{new string('x', 5_000)}'"],
        ["time series"] = ["TS.CREATERULE a b AGGREGATION sum 9", "DEL @;TS.CREATE @ ENCODING UNCOMPRESSED CHUNK_SIZE 48;TS.MADD @ 1 1 @ 5 2 @ 9 3 @ 99 4"],
        ["vector sets"] = ["VSETATTR @ e# {'n':#}"],
    };

    /// <summary>The replies of OBJECT ENCODING that the sizes and conversions must reach.</summary>
    public static readonly Dictionary<string, string[]> Encodings = new()
    {
        ["strings"] = ["int", "embstr", "raw"],
        ["hashes"] = ["listpack", "listpackex", "hashtable"],
        ["sets"] = ["intset", "listpack", "hashtable"],
        ["sorted sets"] = ["listpack", "skiplist"],
        ["places"] = ["listpack", "skiplist"],
        ["lists"] = ["listpack", "quicklist"],
    };

    public static string WithFirstKey(string pattern, string key) => string.Join(key, pattern.Split('@', 2));

    public static string Fill(string word, Random random, int size) => string.Concat(word.Select(symbol => symbol switch
    {
        '@' => Keys[random.Next(Keys.Length)],
        '?' => $"{random.Next(10)}",
        '#' => $"{1 + random.Next(size)}",
        '~' => $"t{random.Next()}".PadRight(random.Next(size < 10 && random.Next(20) > 0 ? 12 : 150), 'x'),
        '\'' => "\"",
        _ => $"{symbol}",
    }));
}
