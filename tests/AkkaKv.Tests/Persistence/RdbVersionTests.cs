using System.Buffers;
using AkkaKv.Keyspace;
using AkkaKv.Persistence.Files;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;

namespace AkkaKv.Tests.Persistence;

public sealed class RdbVersionTests
{
    [Theory]
    [InlineData(true, 0)]
    [InlineData(true, 70_001)]
    [InlineData(false, 5)]
    public void A_file_whose_version_is_raised_afterwards_still_loads(bool hasChecksum, int valueLength)
    {
        var bytes = new ArrayBufferWriter<byte>();
        var writer = new RdbWriter(bytes, hasChecksum);
        writer.Header();
        writer.String("key"u8, new byte[valueLength], expireAtMs: -1);
        writer.End();
        var directory = Directory.CreateTempSubdirectory("akkakv-version-");
        try
        {
            var file = new RdbFile(SystemDisk.Instance, directory.FullName, "dump.rdb", ".tmp");
            file.Begin();
            file.Write(bytes.WrittenSpan);
            file.RaiseVersion();
            file.Commit();
            using var store = new KeyValueStore(1, hashSeed: 1);
            var reader = new RdbReader(new RdbKeyspaceLoader(store));
            reader.Feed(File.ReadAllBytes(file.FilePath));
            reader.Complete();
            Assert.Equal(RdbWriter.NewestFormatVersion, reader.Version);
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    [Theory]
    [InlineData("8.8.0", true)]
    [InlineData(RdbPreamble.CompatibleVersion, false)]
    public void A_file_shows_whether_Redis_8_has_written_it(string version, bool isFromRedis8)
    {
        using var store = new KeyValueStore(1, hashSeed: 1);
        var loader = new RdbKeyspaceLoader(store);
        loader.OnAux("redis-ver"u8, System.Text.Encoding.ASCII.GetBytes(version));
        Assert.Equal(isFromRedis8, loader.IsFromRedis8);
    }

    [Theory]
    [InlineData("REDIS0014", true)]
    [InlineData("REDIS0010", false)]
    public void An_unknown_type_is_damage_unless_the_file_is_new_enough_to_have_it(string header, bool isUnsupported)
    {
        using var store = new KeyValueStore(1, hashSeed: 1);
        var reader = new RdbReader(new RdbKeyspaceLoader(store));
        var error = Assert.Throws<RdbFormatException>(() => reader.Feed(System.Text.Encoding.Latin1.GetBytes(header + "\u0063\u0001k\0")));
        Assert.Equal(isUnsupported, error.IsUnsupported);
    }
}
