using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Routing;
using AkkaKv.Routing.Sharing;

namespace AkkaKv.Node.Router;

/// <summary>
/// A connection to a master that several clients of the router use. What they send in one round of a socket thread leaves in one piece, and what comes is given to each on the thread that receives it.
/// </summary>
/// <remarks>Locks are taken in this order: <see cref="_reading"/>, a client's own, <see cref="_flushing"/>, <see cref="_gate"/>. A client that is told of something is never told on a thread that holds another client's.</remarks>
internal sealed class SharedConnection : TcpConnection, ISharedUser
{
    /// <summary>A reply that has not come for so long is late: what came before it waits for something, and those who only read need not.</summary>
    private const long LateAfterMs = 250;

    /// <summary>How long it stays without a client.</summary>
    private const long UnusedMaxMs = 10_000;

    private readonly Lock _reading = new();
    private readonly Lock _flushing = new();
    private readonly Lock _gate = new();
    private readonly SharedReplies _replies = new();
    private readonly ReplyScanner _introduction = new();
    private readonly HashSet<SharedPlace> _places = [];
    private readonly OutputBuffer _output = new();
    private readonly OutputBuffer _leaving = new();
    private readonly Action _flush;
    private readonly IClock _clock;
    private readonly INetwork _network;
    private readonly IWorkers _workers;
    private readonly Ticker _ticker;
    private List<(SharedPlace Place, int Count)> _sent = [];
    private List<(SharedPlace Place, int Count)> _taken = [];
    private int _introductionsLeft;
    private long _usedAt;
    private bool _flushesLater;
    private bool _isRetired;
    private volatile bool _isAccepted;
    private volatile bool _isLate;

    /// <summary>Takes over a connection to a master, and introduces itself by a number, as every client does, and as those who will share it.</summary>
    public SharedConnection(ConnectedSocket connected, RouterContext context, SharedIdentity identity, Ticker ticker)
        : base(connected, context.Traffic)
    {
        _flush = Flush;
        (_clock, _network, _workers, _ticker) = (context.Machine.Clock, context.Machine.Network, context.Machine.Workers, ticker);
        _usedAt = Now;
        var introduction = new OutputBuffer();
        RequestWriter.Write(introduction, "CLIENT", "ROUTED", context.Ids.Next().ToString(System.Globalization.CultureInfo.InvariantCulture));
        identity.WriteTo(introduction);
        _introductionsLeft = 1 + identity.Count;
        Send(new SharedPlace(this), introduction, _introductionsLeft);
    }

    /// <summary>The master does not take somebody new of that identity. Those whom it has taken before go on alone.</summary>
    public bool IsRefused { get; private set; }

    private long Now => _clock.MonotonicMs;

    /// <summary>A place for a client; null when there is none.</summary>
    public SharedPlace? TryJoin(ISharedUser user)
    {
        lock (_gate)
        {
            if (!_isAccepted || _isRetired || _isLate || IsClosed)
                return null;
            var place = new SharedPlace(user);
            _places.Add(place);
            return place;
        }
    }

    /// <summary>A client leaves. What it is still owed is dropped.</summary>
    public void Leave(SharedPlace place)
    {
        place.Leave();
        bool isRetired;
        lock (_gate)
        {
            _places.Remove(place);
            if (_places.Count > 0)
                return;
            (_usedAt, isRetired) = (Now, _isRetired);
        }

        if (isRetired)
            Close();
        else
            _ticker.Request();
    }

    /// <summary>The master is another one: nobody joins any more, and who is last closes it.</summary>
    public void Retire()
    {
        lock (_gate)
        {
            _isRetired = true;
            if (_places.Count > 0)
                return;
        }

        Close();
    }

    /// <summary>Sends requests of one client.</summary>
    public void Send(SharedPlace place, OutputBuffer requests, int count)
    {
        bool flushesNow;
        lock (_gate)
        {
            _sent.Add((place, count));
            requests.MoveJoinedTo(_output);
            if (_flushesLater)
                return;
            _flushesLater = _network.TryAtEndOfRound(_flush);
            flushesNow = !_flushesLater;
        }

        if (flushesNow)
            Flush();
    }

    /// <summary>Time passes. Returns whether it has to be called again.</summary>
    public bool Tick()
    {
        // Who is reading is not late.
        if (!_reading.TryEnter())
            return true;
        try
        {
            TakeSent();
            _isLate = _replies.AwaitedSince is { } since && Now - since > LateAfterMs;
            if (_isLate)
                _replies.HoldUp();
            return _replies.AwaitedSince is not null || WaitsForClients();
        }
        finally
        {
            _reading.Exit();
        }
    }

    void ISharedUser.OnReplies(SharedPlace place, ReadOnlySpan<byte> bytes)
    {
        for (var position = 0; _introduction.Scan(bytes, ref position) == ParseStatus.Ok;)
        {
            if (_introduction.Type == '-')
            {
                IsRefused = true;
                Close();
                return;
            }

            _isAccepted = --_introductionsLeft == 0;
        }
    }

    void ISharedUser.OnHeldUp(SharedPlace place)
    {
    }

    void ISharedUser.OnLost(SharedPlace place)
    {
    }

    /// <inheritdoc/>
    protected override bool OnInput()
    {
        lock (_reading)
        {
            TakeSent();
            var taken = _replies.Take(Buffer.AsSpan(InputStart, InputEnd - InputStart), Now);
            if (taken < 0)
            {
                Close();
                return false;
            }

            InputStart += taken;
            return true;
        }
    }

    /// <inheritdoc/>
    protected override void OnClosed() => _workers.Run(TellLost);

    /// <summary>Whether nobody is here who uses it. If that has lasted for long, it ends.</summary>
    private bool WaitsForClients()
    {
        lock (_gate)
        {
            if (_places.Count > 0 || IsClosed)
                return false;
            if (Now - _usedAt < UnusedMaxMs)
                return true;
            _isRetired = true;
        }

        Close();
        return false;
    }

    private void TellLost()
    {
        SharedPlace[] places;
        lock (_gate)
        {
            places = [.. _places];
            _places.Clear();
        }

        foreach (var place in places)
            place.User.OnLost(place);
    }

    private void Flush()
    {
        lock (_flushing)
        {
            lock (_gate)
            {
                _flushesLater = false;
                _output.MoveTo(_leaving);
            }

            Send(_leaving);
        }

        _ticker.Request();
    }

    private void TakeSent()
    {
        lock (_gate)
            (_sent, _taken) = (_taken, _sent);
        foreach (var (place, count) in _taken)
            _replies.Expect(place, count, Now);
        _taken.Clear();
    }
}
