using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Protocol;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Commands;

[Collection(AllocationTestCollection.Name)]
public sealed class EngineAllocationTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void A_command_allocates_nothing_on_its_way_through_the_engine()
    {
        byte[] bytes =
            ("*1\r\n$4\r\nPING\r\n*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n*1\r\n$6\r\nDBSIZE\r\n"u8
                + "*3\r\n$3\r\nSET\r\n$1\r\na\r\n$5\r\nhello\r\n*2\r\n$3\r\nGET\r\n$1\r\na\r\n"u8).ToArray();
        var parser = new RequestParser();
        var batch = new RequestBatch();
        void Round()
        {
            parser.Parse(bytes, 0, bytes.Length, batch, out _);
            for (int i = 0; i < batch.Count; i++)
            {
                _node.Engine.Execute(_node.Client.Session, batch[i], _node.NowMs);
            }

            batch.Clear();
            _node.Client.Session.Output.Consume(_node.Client.Session.Output.Length);
            _node.Replication.DropPropagated();
        }

        Assert.Equal(0, ManagedAllocationMeter.TakenBy(() =>
        {
            for (int i = 0; i < 5000; i++)
            {
                Round();
            }
        }));
    }

    [Fact]
    public void An_indexed_write_takes_no_managed_memory()
    {
        _node.Line("FT.CREATE i SCHEMA t TAG n NUMERIC text TEXT");
        OwnedRequestArguments[] requests =
        [
            .. ((string[])["HSET d t blue n 7 text running", "DEL d", "HSET d t red n 8 text walks"])
                .Select(line => new OwnedRequestArguments([.. line.Split(' ').Select(Encoding.ASCII.GetBytes)])),
        ];
        Assert.Equal(0, ManagedAllocationMeter.TakenBy(() =>
        {
            foreach (OwnedRequestArguments request in requests)
            {
                Execute(request, 1);
                _node.Replication.DropPropagated();
            }
        }));
    }

    [Theory]
    [InlineData("LMOVEM l m LEFT LEFT COUNT 2 OBO | LMOVEM m m LEFT RIGHT | BLMOVEM m l LEFT LEFT 0 EXACTLY 2 BULK")]
    [InlineData("ZMOVE z y BYSCORE 1 2 | BZMOVE y z MAX 0 | ZMOVEMEMBER y z MEMBERS 1 a")]
    [InlineData("SUNIONCARD 2 s t | SDIFFCARD 2 s t | HIMPORT SET h f 1 2")]
    public void The_commands_of_Redis_8_10_and_8_12_take_no_managed_memory(string lines)
    {
        Array.ForEach(["RPUSH l a b c", "ZADD z 1 a 2 b 3 c", "SADD s a b", "SADD t b c", "HIMPORT PREPARE f a b"], line => _node.Line(line));
        OwnedRequestArguments[] requests =
            [.. lines.Split(" | ").Select(line => new OwnedRequestArguments([.. line.Split(' ').Select(Encoding.ASCII.GetBytes)]))];
        Assert.Equal(0, ManagedAllocationMeter.TakenBy(() =>
        {
            foreach (OwnedRequestArguments request in requests)
            {
                Execute(request, 1);
                _node.Replication.DropPropagated();
            }
        }));
        Assert.Equal(0, _node.Client.Session.Reply.ErrorCount);
    }

    [Fact]
    public void A_cached_script_that_reads_a_key_takes_little_managed_memory()
    {
        _node.Do("SET", "key", "value");
        string digest = _node.Do("SCRIPT", "LOAD", "return redis.call('get', KEYS[1])").Text;
        var request = new OwnedRequestArguments([.. new[] { "EVALSHA", digest, "1", "key" }.Select(Encoding.ASCII.GetBytes)]);
        Execute(request, 1000);
        Assert.InRange(ManagedAllocationMeter.TakenBy(() => Execute(request, 1000)) / 1000, 0, 64);
    }

    private void Execute(OwnedRequestArguments request, int times)
    {
        for (int i = 0; i < times; i++)
        {
            _node.Engine.Execute(_node.Client.Session, request.View, _node.NowMs);
            _node.Client.Session.Output.Clear();
        }
    }
}
