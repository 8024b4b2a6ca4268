namespace AkkaKv.Persistence.Rdb;

/// <summary>The RDB opcodes, which introduce every kind of record other than a key-value pair (see rdb.h in Redis 7).</summary>
internal static class RdbOpcode
{
    /// <summary>Redis 8.12's mark of the next key, which protects it from eviction.</summary>
    public const byte NoEvict = 241;

    /// <summary>Redis 8.10's definition of a hash template. In Valkey 9.2 it introduces a command within a forkless snapshot.</summary>
    public const byte HashTemplate = 242;

    /// <summary>The RDB opcode that Redis 8.6 uses for module metadata of the next key, and Valkey uses for slots that were being imported.</summary>
    public const byte KeyMetadata = 243;
    public const byte SlotInfo = 244;
    public const byte Function2 = 245;
    public const byte FunctionPreGa = 246;
    public const byte ModuleAux = 247;
    public const byte Idle = 248;
    public const byte Frequency = 249;
    public const byte Aux = 250;
    public const byte ResizeDatabase = 251;
    public const byte ExpireTimeMs = 252;
    public const byte ExpireTime = 253;
    public const byte SelectDatabase = 254;
    public const byte EndOfFile = 255;
}

/// <summary>The special encodings of a string, in the low six bits of a length byte whose high bits are both set.</summary>
internal static class RdbStringEncoding
{
    public const byte Marker = 0b1100_0000;
    public const byte Int8 = 0;
    public const byte Int16 = 1;
    public const byte Int32 = 2;
    public const byte Lzf = 3;
}
