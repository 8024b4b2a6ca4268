using System.Text;
using AkkaKv.Keyspace;

namespace AkkaKv.Persistence.Rdb;

/// <summary>Reads and writes <see cref="KeyValueStore.ContinuesRedis88"/> in the auxiliary fields of an RDB.</summary>
public static class RdbOrigin
{
    private const int VersionLengthMax = 32;

    private static ReadOnlySpan<byte> AuxName => "akkakv-continues-redis-8.8"u8;

    /// <summary>Whether an auxiliary field says that Redis 8.8 or later wrote the RDB, or a node whose data came from there.</summary>
    public static bool IsRedis88(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) =>
        name.SequenceEqual(AuxName) || (name.SequenceEqual("redis-ver"u8) && value.Length <= VersionLengthMax
            && Version.TryParse(Encoding.ASCII.GetString(value), out var version) && version >= new Version(8, 8));

    internal static void Write(RdbWriter writer, bool continuesRedis88)
    {
        if (continuesRedis88)
        {
            writer.Aux(AuxName, 1);
        }
    }
}
