using AkkaKv.DataNode;
using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Settings;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.LifeCycle;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Node;

/// <summary>
/// Tests a real replication link together with the keyspace actor's side of it. The test acts as the master, and decides when each of the two actors runs.
/// </summary>
public sealed class UpstreamClientTests : IDisposable
{
    /// <summary>An RDB file without keys and without a checksum.</summary>
    private const string EmptySnapshot = "REDIS0010\u00ff\0\0\0\0\0\0\0\0";

    private readonly TestNode _node = new();
    private readonly FakeReplicationLinkHost _outside = new();
    private readonly ReplicationController _replication;
    private readonly KeyspaceWorkContext _turn;

    public UpstreamClientTests()
    {
        var machine = MachineServices.Real with { Network = _outside, Workers = new ManualBackgroundWorkRunner() };
        var settings = NodeSettings.Read(new Dictionary<string, SettingEntry>(), machine.Disk, out _);
        var context = new ReplicationContext(() => _node.Engine, _outside, machine, _outside.Log);
        _replication = new ReplicationController(
            settings, _node.Settings, new TlsContext(new TlsSettings()), new TrafficCounters(), fence: null, context, _outside);
        _turn = new KeyspaceWorkContext(_node.Engine, new(machine.Clock, quorum: null), fence: null, machine);
        _replication.Start();
        _replication.Release();
    }

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(5000L, "REPLCONF ACK 100 FACK 0")]
    [InlineData(null, "REPLCONF ACK 100")]
    public void The_first_confirmation_after_a_snapshot_does_not_report_the_earlier_fsynced_offset(long? fsynced, string expected)
    {
        _replication.SetFsynced(fsynced);
        ReceiveSnapshot();

        // The replication link's actor resumes before the keyspace actor has finished handling the message that installs the snapshot.
        RunKeyspace();
        RunLink();

        Assert.EndsWith(
            expected, string.Join(' ', _outside.Socket.Sent.TrimEnd().Split("\r\n").Where(line => line[0] is not ('*' or '$'))), StringComparison.Ordinal);
    }

    [Fact]
    public void The_link_does_not_read_its_buffer_before_the_socket_thread_has_handed_it_over()
    {
        ReceiveSnapshot();
        RunKeyspace();
        _outside.Socket.Arrive("*1\r\n$4\r\nPING\r\n");

        while (_outside.ToLink.Peek() is not UpstreamMessage.MasterBytesReceived)
        {
            _outside.Link.Handle((UpstreamMessage)_outside.ToLink.Dequeue());
        }

        Assert.DoesNotContain(_outside.ToKeyspace, message => message is MasterCommandBatch);

        RunLink();
        Assert.Single(_outside.ToKeyspace, message => message is MasterCommandBatch);
    }

    /// <summary>Runs the replication handshake and snapshot transfer, until the loaded snapshot has been posted to the keyspace actor.</summary>
    private void ReceiveSnapshot()
    {
        _replication.ReplicaOf("master", 6379);
        RunLink();
        RunKeyspace();
        RunLink();
        foreach (var answer in (string[])["+PONG\r\n", "+OK\r\n+OK\r\n+OK\r\n",
            $"+FULLRESYNC {new string('a', 40)} 100\r\n${EmptySnapshot.Length}\r\n{EmptySnapshot}"])
        {
            _outside.Socket.Arrive(answer);
            RunLink();
        }

        Assert.IsType<MasterLinkKeyspaceWork.InstallMasterSnapshot>(Assert.Single(_outside.ToKeyspace));
    }

    private void RunLink()
    {
        while (_outside.ToLink.TryDequeue(out var message))
        {
            _outside.Link.Handle((UpstreamMessage)message);
        }
    }

    private void RunKeyspace()
    {
        while (_outside.ToKeyspace.TryDequeue(out var message))
        {
            ((IKeyspaceWorkItem)message).Execute(_turn);
        }
    }

    private sealed class QueueMailbox : Queue<object>, IMailbox
    {
        public void Post(object message) => Enqueue(message);
    }

    private sealed class FakeReplicationLinkHost : UnreachableNetwork, IReplicationActors, IReplicationLinkActor, IReplicationListener
    {
        public MemorySocket Socket { get; } = new();

        public QueueMailbox ToKeyspace { get; } = new();

        public QueueMailbox ToLink { get; } = new();

        public UpstreamClient Link { get; private set; } = null!;

        public IMailbox Keyspace => ToKeyspace;

        public IMailbox Mailbox => ToLink;

        public ILog Log { get; } = new NoLog();

        public bool OwesAnswers => false;

        public override void Connect(ConnectRequest request, Action<ConnectResult> done) => done(new ConnectResult(Socket));

        public IMailbox StartUpstream(Func<IReplicationLinkActor, UpstreamClient> createCore)
        {
            Link = createCore(this);
            return ToLink;
        }

        public IReplicaMailbox StartReplica(string name, Func<IReplicationLinkActor, ReplicationStreamSender> createCore) => throw new NotSupportedException();

        public void KeepAside(string reason, Action<string?> done) => throw new NotSupportedException();

        public void QuorumFileOutdated() => throw new NotSupportedException();

        public void StartTimer(object message, TimeSpan delay)
        {
        }

        public void YieldProcessor()
        {
        }

        public void StatusChanged()
        {
        }

        public void PromotedFrom(string host, int port)
        {
        }

        public void LeadershipEnded()
        {
        }

        public void DataAdopted()
        {
        }
    }
}
