using System.Buffers;
using System.Text;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Search.Definitions;

public sealed class AofIndexDefinitionTests : IDisposable
{
    private readonly string _path = Path.GetTempFileName();

    public void Dispose() => File.Delete(_path);

    [Fact]
    public void The_search_commands_in_an_append_only_file_of_Redis_8_do_not_stop_its_load()
    {
        var bytes = new ArrayBufferWriter<byte>();
        foreach (var line in (string[])["_FT._CREATEIFNX kept SCHEMA f TAG", "MULTI", "_FT._CREATEIFNX tamil LANGUAGE tamil SCHEMA name TEXT",
            "_FT.NEWER words a", "SET s 1", "EXEC"])
        {
            RequestWriter.Write(bytes, line.Split(' '));
        }

        File.WriteAllBytes(_path, bytes.WrittenSpan);
        using var file = SystemDisk.Instance.OpenRead(_path);
        using var store = new KeyValueStore(1, hashSeed: 1);
        using var replay = new AofReplay(SystemClock.Instance, store, new ServerSettings());

        Assert.Equal(bytes.WrittenCount, replay.Run(file, 0, bytes.WrittenCount));

        Assert.Equal("kept", Encoding.ASCII.GetString(Assert.Single(replay.Indexes.Requests)[1]));
        Assert.Equal((1, 0), (store[0].Count, replay.FailedCount));
    }
}
