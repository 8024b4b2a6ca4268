using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Node.Operations;
using AkkaKv.Protocol;
using AkkaKv.Router.Masters;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Clients;

/// <summary>
/// One client's dedicated connection to a master. It has the client's state, carries its requests, and receives its push messages.
/// </summary>
internal sealed class DedicatedConnection(ClientShardRoute lane, MasterAddress address) : MasterConnection(lane.Shard, address)
{
    private const int LoadedScriptsMax = 1_000;

    private static readonly OwnedRequestArguments PositionRequest = RouterRequestBuilder.Routed("POSITION");
    private static readonly OwnedRequestArguments UserRequest = RouterRequestBuilder.Routed("WHOAMI");
    private static readonly OwnedRequestArguments HomeRequest = RouterRequestBuilder.Routed("HOME", "YES");
    private static readonly OwnedRequestArguments NotHomeRequest = RouterRequestBuilder.Routed("HOME", "NO");

    private HashSet<CachedLuaScript>? _scripts;
    private (RoutedRequest Request, int Generation)? _lastAnswered;
    private bool _isHome;
    private bool _keepsOrder;
    private int _requiredCount;

    /// <summary>The client's count of logins when the channel was opened; null if its user was known then.</summary>
    private int? _loginsAtOpening;

    /// <summary>The unanswered questions of <see cref="FollowLogin"/>.</summary>
    private int _questionsBehindLogins;

    /// <summary>Takes the answer to the first of those; null unless its login may have changed the user.</summary>
    private Action<RespValue>? _takeUser;

    public ClientShardRoute ShardRoute => lane;

    public ISessionControl Session => IsTrusted ? TrustedSessionControl.Instance : OrdinarySessionControl.Instance;

    /// <inheritdoc cref="MasterConnection.NextInFlight"/>
    public RoutedRequest? NextAwaited => (RoutedRequest?)NextInFlight;

    /// <summary>
    /// The client's transaction that is open on this connection to the master, and how many bytes of its commands were already sent to the master.
    /// </summary>
    public (RoutedTransaction Transaction, int Length)? OpenTransaction { get; set; }

    /// <summary>How many transactions were executed or discarded here. Each one ends the connection's WATCH.</summary>
    public long EndedTransactions { get; set; }

    /// <summary>Where the master's replication stream ended before the last WATCH; null without a quorum.</summary>
    public string? StreamPosition { get; private set; }

    /// <summary>Whether the master applies CLIENT CACHING to the next command.</summary>
    public bool HasCaching { get; set; }

    /// <summary>After PSYNC the master sends a snapshot and a replication stream, which are passed through unparsed.</summary>
    public bool IsTunnel { get; set; }

    /// <summary>The request that the master answered most recently on this connection; null once the router has passed the reply on to the client.</summary>
    public RoutedRequest? LastAnswered
    {
        get => _lastAnswered is var (request, generation) && request.Generation == generation ? request : null;
        set => _lastAnswered = value is null ? null : (value, value.Generation);
    }

    /// <summary>Whether the master has refused a request that the router will repeat, and may be refusing the requests behind it.</summary>
    public bool IsHalted { get; set; }

    public bool IsPaused { get; private set; }

    /// <summary>
    /// Whether the master has not yet answered a change of the connection's state, or a <see cref="Probe"/>. The client's later requests must wait, because if
    /// sent now they would run even if the master refuses the change.
    /// </summary>
    public bool HasPendingStateChange => _requiredCount > 0 && IsUsable;

    /// <summary>
    /// Whether a new client's login may follow the setup before that is answered. A login changes nothing but the session, and if any part of the setup is
    /// refused, the connection is closed before the login's reply is read. The requests behind the login wait for that reply.
    /// </summary>
    public bool TakesFirstLogin => State == ConnectionState.Introducing && IsChannel && !Client.Routes.WasAdmitted && !lane.HasFailed
        && Shard is { IsUp: true, TakesRequests: true };

    /// <summary>
    /// Whether a plain read may follow the client's state before that is answered. A master that refuses the state runs nothing, and the read is repeated.
    /// A write waits for the name under which its result is stored.
    /// </summary>
    public bool TakesFirstRead => State == ConnectionState.Introducing && IsChannel && _requiredCount == 0 && !lane.HasFailed
        && Shard is { IsUp: true, TakesRequests: true } && Client.State is { Listens: false, IsTracking: false };

    public override bool WantsInput => !IsPaused;

    public override long Id => Client.Id;

    public override string[] Origin => [Client.Address, Client.LocalAddress, RouterRequestBuilder.Number(Loop.NowMs - Client.ConnectedAtMs)];

    private ClientEndpoint Client => lane.Client;

    /// <summary>
    /// Whether the client's connection state has already been replayed to the master on this connection. From then on, every change of that state must be
    /// forwarded too.
    /// </summary>
    public bool IsStateReplayed => State is ConnectionState.Introducing or ConnectionState.Ready;

    public override int OnInput(byte[] buffer, int start, int end)
    {
        var position = end;
        if (IsTunnel)
        {
            Client.OnPush(this, buffer.AsSpan(start, end - start));
        }
        else
        {
            position = base.OnInput(buffer, start, end);
        }

        IsPaused = Client.Limits.MustPause(this);
        return position;
    }

    public void ResumeIfPossible()
    {
        if (!IsPaused || Client.Limits.MustPause(this))
        {
            return;
        }

        IsPaused = false;
        Socket?.ResumeInput();
    }

    /// <summary>Tells the master whether this connection is the one that represents the router's client in CLIENT LIST and CLIENT KILL.</summary>
    public void SetHome(bool isHome)
    {
        if (isHome == _isHome || !IsStateReplayed || !IsTrusted)
        {
            return;
        }

        _isHome = isHome;
        Ask((isHome ? HomeRequest : NotHomeRequest).View);
    }

    /// <summary>Called when a login has been written. Asks for the user right behind it, which saves <see cref="AskForUser"/> its round trip.</summary>
    public void FollowLogin()
    {
        if (!IsTrusted)
        {
            return;
        }

        _questionsBehindLogins++;
        Ask(UserRequest.View, reply =>
        {
            var takeUser = _takeUser;
            _takeUser = null;
            _questionsBehindLogins--;
            takeUser?.Invoke(reply);
        });
    }

    /// <summary>Asks the master for the client's user. Call it in the setup, or with the reply to a request that may have changed the user.</summary>
    public void AskForUser(Action then)
    {
        var logins = Client.State.LoginCount;
        var takeUser = ExpectSuccess(reply =>
        {
            TakeUser(reply, logins);
            then();
        });
        if (_questionsBehindLogins > 0)
        {
            _takeUser = takeUser;
        }
        else
        {
            Ask(UserRequest.View, takeUser);
        }
    }

    public override List<string> DescribeSession()
    {
        _isHome = lane.IsHome;
        _loginsAtOpening = Client.State.IsUserKnown ? null : Client.State.LoginCount;
        return Client.State.Describe(_isHome, Loop.NowMs);
    }

    public override void OnSessionOpened(RespValue userOrError)
    {
        if (userOrError.IsError)
        {
            OnStateRefused(userOrError);
        }
        else if (_loginsAtOpening is { } logins)
        {
            TakeUser(userOrError, logins);
        }
    }

    /// <summary>
    /// Checks that this connection is alive, by delaying the client's next request until the master has answered a test request. A killed master's sockets
    /// close one by one, so a write sent just after one connection broke could otherwise be lost on another.
    /// </summary>
    public void Probe()
    {
        if (IsUsable && IsTrusted && !HasPendingStateChange)
        {
            Require(UserRequest);
        }
    }

    public void AskForStreamPosition()
    {
        if (Link is not null)
        {
            Ask(PositionRequest.View, reply => StreamPosition = reply.IsError ? null : reply.Text);
        }
    }

    /// <summary>Called before a request is written. Lets a halted master go on, and asks it to halt on a socket as it does on a channel.</summary>
    public void KeepOrder(bool isNeeded)
    {
        if (Link is not null && (IsHalted || (!IsChannel && !_keepsOrder && (isNeeded || Loop.Shards.KeepsOrder))))
        {
            (_keepsOrder, IsHalted) = (true, false);

            // An older master refuses this. A script that it has let another write overtake gets an error.
            Ask(RouterRequestBuilder.Routed("ORDERED").View, static _ => { });
        }
    }

    public void RepeatLogin()
    {
        if (Session.LoginOf(Client.State, Loop.NowMs) is { } login)
        {
            Require(login);
        }
    }

    /// <summary>Replays a client's earlier request that has changed its session.</summary>
    public void Repeat(OwnedRequestArguments request, int frames = 1) => Require(Session.RepetitionOf(request), frames);

    /// <summary>
    /// Loads a Lua script on the master, unless this connection has already done so, ahead of a request that refers to the script by its SHA1.
    /// </summary>
    public void Load(CachedLuaScript script)
    {
        if (!IsTrusted || !(_scripts ??= []).Add(script))
        {
            return;
        }

        if (_scripts.Count > LoadedScriptsMax)
        {
            _scripts = [script];
        }

        Ask(RouterRequestBuilder.Routed("SCRIPT", new OwnedRequestArguments(script.Text).View).View, reply =>
        {
            if (reply.IsError)
            {
                _scripts.Remove(script);
            }
        });
        if (script.Use is null)
        {
            // An older master refuses this, but evicts no script.
            Ask(RouterRequestBuilder.Routed("KEEPSCRIPT", script.Digest).View, static _ => { });
        }
    }

    protected override void SendSetup()
    {
        var state = Client.State;
        if (!IsChannel)
        {
            ReplaySession();
        }

        foreach (var subscription in state.Subscriptions)
        {
            Repeat(subscription, frames: subscription.View.Count - 1);
        }

        if (IsTrusted && lane.IsHome && Client.Routes.UnlistedSinceMs is { } sinceMs)
        {
            AskWhetherKilled(Loop.NowMs - sinceMs);
        }

        if (state.IsMonitor)
        {
            Repeat(RouterRequestBuilder.Of("MONITOR"));
        }
    }

    protected override void OnTrusted(bool wasDismissed, bool isReplica) => lane.OnTrusted(this, wasDismissed, isReplica);

    protected override void CloseSocket()
    {
        if (!lane.TryCloseLater(this))
        {
            base.CloseSocket();
        }
    }

    protected override void OnReady() => lane.OnReady(this);

    protected override void OnEnded() => lane.OnEnded(this);

    /// <summary>In RESP2, only the connection's state distinguishes a push message from a reply.</summary>
    public override bool MayBePush(byte type) => type switch
    {
        (byte)'>' => true,
        (byte)'*' =>
            Client.State is { IsSubscribed: true, IsResp3: false } || NextAwaited is null or { Command.Action: RouterAction.Subscription, Transaction: null },
        (byte)'+' => Client.State.IsMonitor,
        _ => false,
    };

    public override bool TryTakePush(ReadOnlySpan<byte> frame)
    {
        if (!MayBePush(frame[0]))
        {
            return false;
        }

        var word = FirstWord(frame);
        var isPush = frame[0] switch
        {
            (byte)'+' => char.IsAsciiDigit((char)frame[1]),

            // The answer to WHOAMI begins with a user's name, which may end in any word. No message of RESP2 is that short.
            _ when frame.StartsWith("*2\r\n"u8) => false,
            _ when word.EndsWith("subscribe"u8) => IsIdle || NextAwaited is { Command.Action: not RouterAction.Subscription },
            _ => frame[0] == '>' || word.EndsWith("message"u8),
        };
        if (isPush)
        {
            Client.OnPush(this, frame);
        }

        return isPush;
    }

    /// <summary>The first element of a RESP array frame, if that element is a string.</summary>
    private static ReadOnlySpan<byte> FirstWord(ReadOnlySpan<byte> frame)
    {
        var rest = frame[(frame.IndexOf((byte)'\n') + 1)..];
        if (rest is not [(byte)'$', not (byte)'-', ..])
        {
            return default;
        }

        rest = rest[(rest.IndexOf((byte)'\n') + 1)..];
        return rest[..rest.IndexOf((byte)'\r')];
    }

    /// <summary>Disconnects a client that a CLIENT KILL missed only because no master listed it. Earlier releases answer with an error.</summary>
    private void AskWhetherKilled(long unlistedMs) => Ask(RouterRequestBuilder.Routed("KILLED", RouterRequestBuilder.Number(unlistedMs)).View, reply =>
    {
        if (reply is { IsError: false, Integer: 1 })
        {
            Client.Dismiss(null);
        }
    });

    /// <summary>
    /// Sends the master a connection setup request, and closes the connection if it fails. Otherwise the client's requests would run with the wrong permissions
    /// or in the wrong database.
    /// </summary>
    private void Require(OwnedRequestArguments request, int frames = 1) => Ask(request.View, ExpectSuccess(then: null), frames);

    /// <summary>Delays the client's requests until the returned action has got a reply that is no error.</summary>
    private Action<RespValue> ExpectSuccess(Action<RespValue>? then)
    {
        _requiredCount++;
        return reply =>
        {
            _requiredCount--;
            Client.Schedule();
            if (!reply.IsError)
            {
                then?.Invoke(reply);
                return;
            }

            OnStateRefused(reply);
        };
    }

    private void OnStateRefused(RespValue error)
    {
        if (!RouterErrors.IsTransient(error.Text))
        {
            Client.Dismiss(RouterErrorKind.StateLost);
        }

        Close();
    }

    private void TakeUser(RespValue reply, int logins)
    {
        // Ignore this master's answer about the client's user if the client has logged in again in the meantime, through another master.
        if (logins == Client.State.LoginCount)
        {
            Client.State.SetUser(reply.IsNull ? null : Encoding.Latin1.GetString(reply[0].Bytes), !reply.IsNull && reply[1].Integer != 0, Loop.NowMs);
        }
    }

    /// <summary>Sends the client's state request by request, to a master without channels.</summary>
    private void ReplaySession()
    {
        RepeatLogin();
        foreach (var setting in Client.State.Settings)
        {
            Repeat(setting);
        }

        Session.FindUser(this, Client);
        SetHome(lane.IsHome);
    }
}
