using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Sweep;

/// <summary>Prepares one server for a group of shapes, and measures its processor time for them. It does not parse replies.</summary>
internal sealed class ShapeRunner : IDisposable
{
    private const int FilledAtOnce = 1_000;
    private const int RepeatsMax = 20_000;
    private const int PipelineBytesMax = 4 * 1024 * 1024;

    private readonly ServerProcess _server;
    private readonly CommandShapes _shapes;
    private readonly Socket _socket;
    private readonly List<Socket> _clients = [];
    private readonly Dictionary<string, List<double>> _microseconds = [];
    private readonly Dictionary<string, TimeSpan> _lastElapsed = [];
    private readonly byte[] _buffer = new byte[1024 * 1024];

    public ShapeRunner(ServerProcess server, ShapeGroup group, int size)
    {
        (_server, _shapes) = (server, new CommandShapes(size));
        _socket = Connect();
        Run(_shapes.Encode("FLUSHALL;CONFIG SET notify-keyspace-events K"));
        foreach (var (count, command, opensClients) in group.Setup)
        {
            foreach (var requests in Enumerable.Range(1, count).Select(number => _shapes.Encode(command, number)).Chunk(opensClients ? 1 : FilledAtOnce))
            {
                if (opensClients)
                {
                    _clients.Add(Connect());
                    _clients[^1].Send(requests[0]);
                    Run([]);
                }
                else if (!Run([.. requests.SelectMany(request => request)]))
                {
                    throw new InvalidOperationException($"{server.Name} refuses {command}.");
                }
            }
        }
    }

    private static ReadOnlySpan<byte> LastRequest => "*2\r\n$4\r\nECHO\r\n$14\r\nend-of-replies\r\n"u8;

    private static ReadOnlySpan<byte> LastReply => "\nend-of-replies\r\n"u8;

    /// <summary>The median of a shape's later rounds. The earlier ones find the number of repeats, and let .NET optimise the code.</summary>
    public double MicrosecondsOf(string shape)
    {
        var rounds = _microseconds[shape];
        List<double> later = [.. rounds.Skip(rounds.Count / 2).Order()];
        return later[later.Count / 2];
    }

    /// <summary>Repeats a shape in one pipeline for about the given time. Returns false if its first reply is an error.</summary>
    public bool Measure(string shape, TimeSpan duration)
    {
        var requests = _shapes.Encode(shape);
        var rounds = _microseconds[shape] = _microseconds.GetValueOrDefault(shape) ?? [];
        var wanted = _lastElapsed.TryGetValue(shape, out var elapsed) ? duration / elapsed : 1;
        var repeats = (int)Math.Clamp(wanted, 1, Math.Min(RepeatsMax, PipelineBytesMax / requests.Length));
        var pipeline = new byte[requests.Length * repeats];
        for (var index = 0; index < repeats; index++)
        {
            requests.CopyTo(pipeline, index * requests.Length);
        }

        var (compiled, before) = (_server.CompilerTime, _server.ProcessorTime);
        var clock = Stopwatch.StartNew();
        var succeeds = Run(pipeline);
        _lastElapsed[shape] = clock.Elapsed / repeats;
        var (used, compiling) = (_server.ProcessorTime - before, _server.CompilerTime - compiled);
        rounds.Add((compiling > TimeSpan.Zero && compiling < used ? used - compiling : used).TotalMicroseconds / repeats);
        foreach (var client in _clients)
        {
            while (client.Available > 0)
            {
                client.Receive(_buffer);
            }
        }

        return succeeds;
    }

    /// <summary>Sends a pipeline and skips its replies. Returns false if the first is an error.</summary>
    public bool Run(byte[] requests)
    {
        _socket.Send([.. requests, .. LastRequest]);
        var length = Receive(0);
        var succeeds = _buffer[0] != '-';
        while (!_buffer.AsSpan(0, length).EndsWith(LastReply))
        {
            var kept = Math.Min(length, LastReply.Length);
            _buffer.AsSpan(length - kept, kept).CopyTo(_buffer);
            length = Receive(kept);
        }

        return succeeds;
    }

    public void Dispose()
    {
        _socket.Dispose();
        _clients.ForEach(client => client.Dispose());
    }

    private Socket Connect()
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true, ReceiveTimeout = 120_000 };
        socket.Connect(IPAddress.Loopback, _server.Port);
        return socket;
    }

    private int Receive(int kept) =>
        _socket.Receive(_buffer.AsSpan(kept)) is > 0 and var count ? kept + count : throw new IOException($"{_server.Name} has closed the connection.");
}
