using System.Text;
using AkkaKv.Commands;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Workloads.Reference;

namespace AkkaKv.Simulation.Workloads.Tests;

/// <summary>A bug that <see cref="StandaloneFakeServer"/> simulates now and then.</summary>
internal enum InjectedServerBug
{
    None,
    LostWrite,
    StaleRead,
    ExecutedTwice,
    EarlyExpiry,
    LateExpiry,
    FalseRefusal,
    UnlistedError,
    StrayKey,
    SpuriousEvent,
}

/// <summary>
/// A fake server made of one real command engine behind a simulated network that delays, drops and disconnects. Like a cluster, it sometimes refuses a request
/// or leaves its outcome unknown.
/// </summary>
internal sealed class StandaloneFakeServer : IClientNetwork, IDisposable
{
    public const long UnixStartMs = 1_800_000_000_000;

    private const double MistakeRate = 0.03;

    private readonly KeyValueStore _store = new(databaseCount: 1, hashSeed: 2);
    private readonly ReferenceEngineHost _host = new();
    private readonly List<FakeServerConnection> _connections = [];
    private readonly Dictionary<string, byte[]> _firstReads = [];
    private readonly EventQueue _queue;
    private readonly SimulationRandom _random;
    private readonly InjectedServerBug _mistake;
    private readonly CommandEngine _engine;
    private readonly ClientSession _own;
    private (byte[] Key, long DeadlineMs, byte[] Payload)[] _backup = [];

    public StandaloneFakeServer(EventQueue queue, SimulationRandom random, InjectedServerBug mistake)
    {
        (_queue, _random, _mistake) = (queue, random, mistake);
        _engine = BuiltInCommands.CreateEngine(_store, new ServerSettings(), _host, _host, _host, randomSeed: 2);
        _own = _engine.Connect(_host, "server:1", "server:2", NowMs);
        Cron();
    }

    /// <summary>The probability of each kind of fault, for each request.</summary>
    public double FaultRate { get; set; }

    /// <summary>How many milliseconds the fake server's wall clock is ahead of simulated time.</summary>
    public long SkewMs { get; set; }

    public long Requests { get; private set; }

    private long NowMs => UnixStartMs + _queue.NowMs + SkewMs;

    public IClientSocket Connect(string host, int port, Action<byte[]> received, Action<bool> closed)
    {
        var connection = new FakeServerConnection(this, _engine.Connect(_host, "client:1", "server:2", NowMs), received, closed);
        _connections.Add(connection);
        if (_random.Chance(FaultRate))
        {
            connection.Break(wasConnected: false);
        }

        return connection;
    }

    public RespValue Run(params string[] command) => Run(Array.ConvertAll(command, Encoding.UTF8.GetBytes));

    public void Backup() =>
        _backup = [.. Run("KEYS", "*").Items.Select(key => (key.Bytes, Math.Max(0, Run("PEXPIRETIME", key.Text).Integer), Run("DUMP", key.Text).Bytes))];

    /// <summary>Rolls the data back to the last backup without publishing keyspace events, to simulate a failover to a lagging replica.</summary>
    public void Restore()
    {
        var (events, limit) = (Run("CONFIG", "GET", "notify-keyspace-events")[1].Text, Run("CONFIG", "GET", "maxmemory")[1].Text);
        Run("CONFIG", "SET", "notify-keyspace-events", "", "maxmemory", "0");
        Run("FLUSHALL");
        foreach (var (key, deadlineMs, payload) in _backup)
        {
            Run(["RESTORE"u8.ToArray(), key, Encoding.UTF8.GetBytes($"{deadlineMs}"), payload, "ABSTTL"u8.ToArray()]);
        }

        Run("CONFIG", "SET", "notify-keyspace-events", events, "maxmemory", limit);
    }

    public void Dispose()
    {
        _engine.Dispose();
        _store.Dispose();
    }

    private RespValue Run(byte[][] command)
    {
        _engine.Execute(_own, new OwnedRequestArguments(command).View, NowMs);
        var position = 0;
        new ReplyReader().Read(_own.Output.ToArray(), ref position, out var reply);
        _own.Output.Clear();
        return reply;
    }

    private void Cron()
    {
        _engine.Housekeeping.Cron(NowMs);
        Serve();
        _queue.AfterMs(100, Cron);
    }

    private void Serve()
    {
        foreach (var connection in _connections.ToArray())
        {
            connection.Serve();
        }
    }

    private void Execute(ClientSession session, string[] command)
    {
        Requests++;
        var isPlain = session.Transaction is null && command[0] is not ("MULTI" or "BLPOP" or "PSUBSCRIBE");
        if (isPlain && _random.Chance(FaultRate))
        {
            session.Reply.Error("TRYAGAIN No master is reachable; the command was not executed");
            return;
        }
        var request = new OwnedRequestArguments(Array.ConvertAll(command, Encoding.UTF8.GetBytes));
        var mistake = isPlain && command.Length > 1 && command[1].StartsWith('{') && _random.Chance(MistakeRate) ? _mistake : InjectedServerBug.None;
        var before = mistake == InjectedServerBug.LostWrite ? Run("DUMP", command[1]) : RespValue.Null;
        if (_engine.Execute(session, request.View, NowMs) == ExecutionResult.Blocked)
        {
            return;
        }

        if (_mistake == InjectedServerBug.StaleRead && isPlain && command[0] == "GET")
        {
            _firstReads.TryAdd(command[1], session.Output.ToArray());
        }

        Make(mistake, session, command, before);
        if (isPlain && _random.Chance(FaultRate))
        {
            Replace(session, "-UNKNOWNOUTCOME The command may have been executed\r\n"u8);
        }
    }

    private void Make(InjectedServerBug mistake, ClientSession session, string[] command, RespValue before)
    {
        switch (mistake)
        {
            case InjectedServerBug.LostWrite when before.IsNull:
            case InjectedServerBug.EarlyExpiry when command[0] is "PEXPIRE" or "HPEXPIRE":
                Run("DEL", command[1]);
                break;
            case InjectedServerBug.LostWrite:
                Run(["RESTORE"u8.ToArray(), Encoding.UTF8.GetBytes(command[1]), "0"u8.ToArray(), before.Bytes, "REPLACE"u8.ToArray()]);
                break;
            case InjectedServerBug.StaleRead when command[0] == "GET":
                Replace(session, _firstReads[command[1]]);
                break;
            case InjectedServerBug.ExecutedTwice:
                Run(command);
                break;
            case InjectedServerBug.LateExpiry:
                Run("PERSIST", command[1]);
                break;
            case InjectedServerBug.FalseRefusal:
                Replace(session, "-NOREPLICAS Nothing was executed.\r\n"u8);
                break;
            case InjectedServerBug.UnlistedError:
                Replace(session, "-ERR internal error\r\n"u8);
                break;
            case InjectedServerBug.StrayKey:
                Run("SET", command[1] + ":copy", "value");
                break;
            case InjectedServerBug.SpuriousEvent:
                Run("RENAME", command[1], "elsewhere");
                Run("RENAME", "elsewhere", command[1]);
                break;
        }
    }

    private static void Replace(ClientSession session, ReadOnlySpan<byte> reply)
    {
        session.Output.Clear();
        session.Output.Write(reply);
    }

    private sealed class FakeServerConnection(StandaloneFakeServer server, ClientSession session, Action<byte[]> received, Action<bool> closed) : IClientSocket
    {
        private readonly Queue<string[]> _requests = new();
        private long _inboundUs;
        private long _outboundUs;
        private bool _isClosed;

        public bool IsReset => true;

        public void Send(ReadOnlySpan<byte> bytes)
        {
            var (reader, position) = (new ReplyReader(), 0);
            while (reader.Read(bytes, ref position, out var request) == ParseStatus.Ok)
            {
                Transmit(ref _inboundUs, () =>
                {
                    _requests.Enqueue([.. request.Items.Select(argument => argument.Text)]);
                    server.Serve();
                });
            }
        }

        public void Close()
        {
            _isClosed = true;
            Transmit(ref _inboundUs, End);
        }

        public void Break(bool wasConnected)
        {
            End();
            Transmit(ref _outboundUs, () =>
            {
                if (!_isClosed)
                {
                    closed(wasConnected);
                }

                _isClosed = true;
            });
        }

        public void Serve()
        {
            Flush();
            while (!session.IsClosing && session.Blocked is null && _requests.TryDequeue(out var command))
            {
                if (!server._random.Chance(server.FaultRate))
                {
                    server.Execute(session, command);
                }
                else
                {
                    Break(wasConnected: true);
                }

                Flush();
            }
        }

        private void Flush()
        {
            if (session.Output.IsEmpty)
            {
                return;
            }

            if (server._random.Chance(server.FaultRate))
            {
                Break(wasConnected: true);
                return;
            }
            var bytes = session.Output.ToArray();
            session.Output.Clear();
            var cut = (int)server._random.Between(0, bytes.Length - 1);
            foreach (var part in new[] { bytes[..cut], bytes[cut..] })
            {
                Transmit(ref _outboundUs, () =>
                {
                    if (!_isClosed)
                    {
                        received(part);
                    }
                });
            }
        }

        private void End()
        {
            if (server._connections.Remove(this))
            {
                server._engine.Disconnect(session);
            }
        }

        private void Transmit(ref long lastArrivalUs, Action arrive)
        {
            var delayUs = server._random.Chance(server.FaultRate / 2) ? server._random.Between(0, 12_000_000) : server._random.Between(50, 2000);
            lastArrivalUs = Math.Max(lastArrivalUs, server._queue.NowUs + delayUs);
            server._queue.After(lastArrivalUs - server._queue.NowUs, arrive);
        }
    }
}
