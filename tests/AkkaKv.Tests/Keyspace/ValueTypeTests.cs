using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Modules;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Files;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;
using static AkkaKv.Tests.Commands.Imports.SlotMoveFixture;

namespace AkkaKv.Tests.Keyspace;

/// <summary>
/// The self-test of the table of value types: every operation of every type, on a small and a large value made by the type's example command.
/// </summary>
public sealed class ValueTypeTests : IDisposable
{
    private const int Small = 3;
    private const int Large = 3000;

    private readonly TestNode _node = new();

    public static TheoryData<DataType> Types => [.. ValueTypeRegistry.All.Select(type => type.Type)];

    public static TheoryData<DataType, int> Values
    {
        get
        {
            var values = new TheoryData<DataType, int>();
            foreach (var type in ValueTypeRegistry.All.Select(type => type.Type))
            {
                values.Add(type, Small);
                values.Add(type, Large);
            }

            return values;
        }
    }

    private Database Database => _node.Store[0];

    private KeyValueEntry Value => Database.Find("hello"u8);

    public void Dispose() => _node.Dispose();

    [Fact]
    public void The_keyspace_names_only_the_core_types_and_all_others_are_registered()
    {
        var modules = ValueTypeRegistry.All.OfType<ModuleTypeOperations>().ToList();

        Assert.Equal(Enum.GetValues<DataType>(), ValueTypeRegistry.All.Except(modules).Select(type => type.Type));
        Assert.Equal(typeof(ModuleTypes).GetFields().Select(field => (DataType)field.GetValue(null)!).Order(), modules.Select(type => type.Type));
        Assert.All(modules, type => Assert.Equal(typeof(ModuleTypes).Assembly, type.GetType().Assembly));
    }

    [Fact]
    public void Types_fit_the_header_and_have_names_of_their_own()
    {
        var types = ValueTypeRegistry.All.ToList();
        Assert.InRange(types.Count, 1, 16);
        Assert.All(types, type => Assert.Same(type, ValueTypeRegistry.Of(type.Type)));
        Assert.Distinct(types.Select(type => Encoding.ASCII.GetString(type.Name).ToLowerInvariant()));
        Assert.Distinct(types.OfType<ModuleTypeOperations>().Select(type => type.ModuleName));
    }

    [Theory]
    [MemberData(nameof(Values))]
    public void A_value_shows_its_type_and_encoding(DataType type, int size)
    {
        Fill(type, size);
        var operations = ValueTypeRegistry.Of(type);
        var name = Encoding.ASCII.GetString(operations.Name);
        Assert.Equal(name, _node.Line("TYPE hello"));
        Assert.Contains("hello", _node.Line($"SCAN 0 TYPE {name}"), StringComparison.Ordinal);
        Assert.NotEmpty(_node.Do("OBJECT", "ENCODING", "hello").Text);
        Assert.False(operations.IsEmptyCollection(Database, Value));
        Assert.False(operations.CountsAsLazyFree(Database, Value) && size == Small);
    }

    [Theory]
    [MemberData(nameof(Values))]
    public void A_copy_is_equal_and_independent(DataType type, int size)
    {
        var digest = Fill(type, size);
        Run("COPY hello copy");
        Add(type, size);
        Assert.NotEqual(digest, DataDigest.OfValue(Value));
        Run("DEL hello");
        Reclaim();
        Assert.Equal(digest, DataDigest.OfValue(Database.Find("copy"u8)));
    }

    [Theory]
    [MemberData(nameof(Types))]
    public void A_copy_reaches_a_replica_by_a_command_that_Redis_has_for_the_type(DataType type)
    {
        using var replica = new TestNode();
        Fill(type, Small);
        Run("PEXPIRE hello 100000");
        Assert.True(DumpPayload.TryLoad(DumpPayload.Create(Value, compress: false).Span, replica.Store[0], "hello"u8));
        replica.Store[0].SetExpiry("hello"u8, Value.ExpireAtMs);
        _node.Replication.DropPropagated();

        Run("COPY hello copy DB 2");

        var (stream, commands) = (_node.Replication.TakeStream(), new RequestBatch());
        Assert.Equal(ParseStatus.Ok, new RequestParser().Parse(stream, 0, stream.Length, commands, out _));
        Assert.Equal(type is <= ModuleTypes.Json or DataType.Array ? "COPY" : "RESTORE", Encoding.ASCII.GetString(commands[commands.Count - 1][0]));
        for (var index = 0; index < commands.Count; index++)
        {
            replica.Engine.Execute(replica.Client.Session, commands[index], replica.NowMs);
        }

        Assert.Equal(DataDigest.Of(_node.Store), DataDigest.Of(replica.Store));
    }

    [Theory]
    [MemberData(nameof(Values))]
    public void The_measured_size_of_a_value_equals_the_memory_that_its_removal_frees(DataType type, int size)
    {
        // The tolerance in bytes for one bucket, which the hash table of keys may gain or lose during the test.
        const int Bucket = 64;

        // Tolerate a difference of three allocator page headers. A page's header is not counted in any value's size, and a page that was allocated for this
        // key may stay in use for other allocations after the key has moved.
        const int PageHeaders = 3 * SlabPage.HeaderSize;

        // Blocks of suggestions have many sizes, and each size class has pages of its own.
        var headers = type == ModuleTypes.Suggestions ? 8 * PageHeaders : PageHeaders;
        Run("SET other 1");
        var before = Database.UsedMemory;
        Fill(type, size);
        Assert.InRange(Value.MemoryUsage - (Database.UsedMemory - before), -headers, Bucket);
        Run("DEL hello");
        Reclaim();
        Assert.InRange(Database.UsedMemory - before, 0, Bucket);
    }

    [Theory]
    [MemberData(nameof(Types))]
    [Trait("Suite", "Slow")]
    public void Defragmenting_and_expanding_change_no_content(DataType type)
    {
        // Interleave the value's allocations with those of other keys, and then delete those keys, so that the memory pages are left fragmented.
        for (var number = 0; number < Large; number++)
        {
            foreach (var key in (string[])["gone1", "gone2", "hello", "gone3"])
            {
                Add(type, number, key);
            }
        }

        Run("DEL gone1 gone2 gone3");
        Reclaim();
        var digest = DataDigest.OfValue(Value);
        var budget = int.MaxValue;
        Assert.True(Database.Compact(ref budget));
        Assert.Equal(digest, DataDigest.OfValue(Value));

        Run("DEL hello");
        digest = Fill(type, Small);
        ValueTypeRegistry.Of(type).Expand(Database, Value);
        Assert.Equal(digest, DataDigest.OfValue(Value));
    }

    [Theory]
    [MemberData(nameof(Values))]
    public void A_value_is_restored_from_its_dump(DataType type, int size)
    {
        var digest = Fill(type, size);
        Assert.True(DumpPayload.TryLoad(DumpPayload.Create(Value, compress: true).Span, Database, "restored"u8));
        Assert.Equal(digest, DataDigest.OfValue(Database.Find("restored"u8)));
    }

    [Theory]
    [MemberData(nameof(Values))]
    public void A_snapshot_saves_the_original_value_while_the_value_is_being_modified(DataType type, int size)
    {
        Fill(type, size);
        Run("PEXPIRE hello 100000");
        foreach (var inParts in (bool[])[false, true])
        {
            var digest = DataDigest.Of(_node.Store);
            var file = new OutputBuffer();
            using var snapshot = _node.Store.TryBeginSnapshot(inParts)!;
            var dump = new StoreRdbWriter(snapshot, file, new RdbPreamble(RdbPreamble.CompatibleVersion, 1_700_000_000, 12345, Replication: null));
            do
            {
                Add(type, size++);
            }
            while (!dump.Continue(1000));

            using var loaded = new KeyValueStore(16, hashSeed: 0x5EED);
            var reader = new RdbReader(new RdbKeyspaceLoader(loaded));
            reader.Feed(file.ToArray());
            reader.Complete();
            Assert.Equal(digest, DataDigest.Of(loaded));
        }
    }

    [Theory]
    [MemberData(nameof(Values))]
    public void A_value_that_is_rewritten_as_commands_arrives_with_its_expiry_and_encoding(DataType type, int size)
    {
        Fill(type, size);
        Run("PEXPIRE hello 100000");
        foreach (var inParts in (bool[])[false, true])
        {
            using var target = NodeOf("b", First, Begun);
            var connection = target.StartImport();
            using var snapshot = _node.Store.TryBeginSnapshot(inParts)!;
            var dump = new SnapshotCommandDump(snapshot, _ => true, _node.NowMs, SystemClock.Instance, SystemBackgroundWorkRunner.Instance);
            while (!dump.IsComplete)
            {
                target.Send(connection, dump.WritePiece());
            }

            Assert.Equal("OK", connection.Line("CLUSTER IMPORTSLOTS END m1"));
            target.Learn(Completed);

            Assert.Equal(DataDigest.Of(_node.Store), DataDigest.Of(target.Store));
            Assert.All((string[])["PEXPIRETIME hello", "OBJECT ENCODING hello"], question => Assert.Equal(_node.Line(question), target.Line(question)));
        }
    }

    /// <summary>Builds a value of the given type and size at the key "hello", and returns the value's digest.</summary>
    private string Fill(DataType type, int size)
    {
        for (var number = 0; number < size; number++)
        {
            Add(type, number);
        }

        Assert.Equal(type, Value.Type);

        // The value must be large enough to be split into parts, or the operations on parts would go untested.
        if (size == Large && ValueTypeRegistry.HasParts(type))
        {
            Assert.True(Value.Block.IsStructured && ValueTypeRegistry.PartsOf(type).ShouldSaveIncrementally(Value.Block));
        }

        return DataDigest.OfValue(Value);
    }

    private void Add(DataType type, int number, string key = "hello") => Run(ExampleCommand(type, key, number));

    /// <summary>Returns a command that creates a value of the given type if <paramref name="number"/> is 0, and otherwise adds to that value.</summary>
    private static string ExampleCommand(DataType type, string key, int number) => type switch
    {
        DataType.String => $"APPEND {key} {number}",
        DataType.List => $"RPUSH {key} {number} element-{number:D60}",
        DataType.Set => $"SADD {key} {number}",
        DataType.Hash => $"HSET {key} field-{number} {number}",
        DataType.ZSet => $"ZADD {key} {number}.1 member-{number}",
        DataType.Stream => $"XADD {key} {number}-1 field {number}",
        DataType.Array => $"ARSET {key} {number * 7} {number} element-{number}",
        ModuleTypes.Json => number == 0 ? $"JSON.SET {key} $ {{}}" : $"JSON.SET {key} $.field{number} [{number},1.5,true]",
        ModuleTypes.Bloom => $"BF.ADD {key} item-{number}",
        ModuleTypes.Cuckoo => $"CF.ADD {key} item-{number}",
        ModuleTypes.CountMin => number == 0 ? $"CMS.INITBYDIM {key} 2000 5" : $"CMS.INCRBY {key} item-{number} 3",
        ModuleTypes.TopK => number == 0 ? $"TOPK.RESERVE {key} 50 200 5 0.9" : $"TOPK.ADD {key} item-{number}",
        ModuleTypes.TDigest => number == 0 ? $"TDIGEST.CREATE {key}" : $"TDIGEST.ADD {key} {number}.5",
        ModuleTypes.TimeSeries => $"TS.ADD {key} {number} {number}.1 CHUNK_SIZE 128 LABELS room hall",
        ModuleTypes.Suggestions => $"FT.SUGADD {key} Word-{number * 7919 % 10_007} {number} PAYLOAD {number:D90}",
        ModuleTypes.VectorSet => $"VADD {key} VALUES 3 {(number % 17) - 8} {(number % 19) - 9} {(number % 23) - 11} e{number} M 4 EF 4",
        _ => throw new NotSupportedException($"Add a command that builds a {type} here, and this class tests all its operations."),
    };

    private void Run(string command) => Assert.DoesNotContain("(error)", _node.Line(command), StringComparison.Ordinal);

    private void Reclaim()
    {
        while (_node.Store.ReclaimSome(100))
        {
        }
    }
}
