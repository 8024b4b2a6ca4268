using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Clients;

/// <summary>
/// A client's connection state. A master has accepted all of it, and the router replays it on every other connection that it opens for the client.
/// </summary>
/// <remarks>
/// The router asks who a client is only when it connects or logs in. So if the default user's password is removed later, a client without a login is served,
/// but keeps the request limits of one that has not logged in.
/// </remarks>
internal sealed class ClientState
{
    private const string InvalidationChannel = "__redis__:invalidate";

    private static readonly string[] SubscribeCommands = ["subscribe", "psubscribe", "ssubscribe"];

    /// <summary>For each kind of command that sets connection state, the client's latest request that a master accepted.</summary>
    private readonly Dictionary<string, OwnedRequestArguments> _settings = new(StringComparer.Ordinal);

    /// <summary>The client's accepted CLIENT TRACKING requests. All are kept, because with BCAST each CLIENT TRACKING ON adds prefixes.</summary>
    private readonly List<OwnedRequestArguments> _tracking = [];

    /// <summary>The client's accepted HIMPORT PREPARE requests, by the fieldset's name; null if it has sent none.</summary>
    private Dictionary<string, OwnedRequestArguments>? _fieldsets;

    /// <summary>The client's subscriptions: one set each for channels, patterns and shard channels.</summary>
    private readonly HashSet<string>[] _subscriptions = [new(StringComparer.Ordinal), new(StringComparer.Ordinal), new(StringComparer.Ordinal)];

    private bool _isBroadcast;

    /// <summary>Whether the router knows the client's ACL user. Only a master that trusts the router reports the user.</summary>
    public bool IsUserKnown { get; private set; }

    /// <summary>The name of the client's ACL user; null if the user is not known or the client has not logged in.</summary>
    public string? User { get; private set; }

    /// <summary>Whether the master that authenticated the client requires a password for that user.</summary>
    public bool HasPassword { get; private set; }

    public long LoggedInAtMs { get; private set; }

    /// <summary>How many of the client's requests may have changed its ACL user.</summary>
    public int LoginCount { get; set; }

    /// <summary>Whether the client must log in before anything else.</summary>
    public bool MustLogIn => IsUserKnown ? User is null : NeedsPassword && Auth is null;

    /// <summary>Whether a master has asked the client for a login. It counts while the user is not known.</summary>
    public bool NeedsPassword { get; set; }

    /// <summary>
    /// The client's last successful AUTH request, which the router replays to masters that do not trust the router to vouch for the user. It must never be
    /// printed.
    /// </summary>
    public OwnedRequestArguments? Auth { get; private set; }

    public bool IsResp3 { get; private set; }

    /// <summary>The selected database, as the argument of SELECT.</summary>
    public string Database => _settings.GetValueOrDefault("select")?.View.Text(1) ?? "0";

    public bool WantsMaintenanceNotifications { get; private set; }

    public bool KnowsId { get; private set; }

    public bool IsMonitor { get; private set; }

    public bool UsesScripts { get; set; }

    public bool IsTracking => _tracking.Count > 0;

    public bool RedirectsTracking { get; private set; }

    /// <summary>The argument (YES or NO) that CLIENT CACHING accepts in the client's current tracking mode; null if the mode allows neither.</summary>
    public string? CachingArgument { get; private set; }

    public bool IsSubscribed { get; private set; }

    /// <summary>The estimated memory of the client's subscriptions, tracking prefixes and fieldsets, in bytes.</summary>
    public long Bytes { get; private set; }

    /// <summary>Whether the client receives push messages from every shard.</summary>
    public bool Listens => IsSubscribed || _isBroadcast || IsMonitor;

    /// <summary>
    /// Whether the client needs a connection to every shard. This includes a client that has asked for its CLIENT ID, because other clients may redirect their
    /// tracking invalidations to that id.
    /// </summary>
    public bool NeedsAllShards => Listens || KnowsId;

    public bool IsSubscribedToInvalidations => _subscriptions[0].Contains(InvalidationChannel);

    /// <summary>The requests that replay the client's connection state, except the login and the subscriptions.</summary>
    public IEnumerable<OwnedRequestArguments> Settings => _tracking.Count == 0 && _fieldsets is null
        ? _settings.Values
        : _settings.Values.Concat(_tracking).Concat(_fieldsets?.Values.AsEnumerable() ?? []);

    /// <summary>The requests that replay the subscriptions.</summary>
    public IEnumerable<OwnedRequestArguments> Subscriptions => IsSubscribed
        ? _subscriptions.Zip(SubscribeCommands).Where(kind => kind.First.Count > 0).Select(kind => RouterRequestBuilder.Of([kind.Second, .. kind.First]))
        : [];

    /// <summary>The login and the settings as the words of the request that opens a channel; <c>docs/internals/link.md</c> has the format.</summary>
    public List<string> Describe(bool isHome, long nowMs)
    {
        var proof = User is null ? "NONE" : HasPassword ? "PASSWORD" : "NOPASS";
        List<string> words = [isHome ? "HOME" : "EXTRA", User ?? "", RouterRequestBuilder.Number(User is null ? 0 : nowMs - LoggedInAtMs), proof];
        foreach (var setting in User is null && Auth is not null ? Settings.Prepend(Auth) : Settings)
        {
            words.Add(RouterRequestBuilder.Number(setting.View.Count));
            for (var i = 0; i < setting.View.Count; i++)
            {
                words.Add(setting.View.Text(i));
            }
        }

        return words;
    }

    public void SetUser(string? user, bool hasPassword, long nowMs) =>
        (IsUserKnown, User, HasPassword, LoggedInAtMs) = (true, user, hasPassword, nowMs);

    /// <summary>Marks the client's ACL user as unknown, for when the master does not tell the router which user the client is logged in as.</summary>
    public void ForgetUser() => (NeedsPassword, IsUserKnown, User) = (MustLogIn, false, null);

    /// <summary>The number of confirmation messages that a master sends in reply to a subscribe or unsubscribe request.</summary>
    public int CountConfirmations(RoutedCommand command, in RequestArguments request) =>
        Math.Max(1, request.Count > 1 ? request.Count - 1 : SetOf(command).Count);

    /// <summary>
    /// Records a request that changed the client's connection state and that a master accepted. Returns the requests that replay the change on another
    /// connection; a login is not included.
    /// </summary>
    public List<OwnedRequestArguments> Apply(RoutedCommand command, in RequestArguments request)
    {
        var copy = new OwnedRequestArguments(request);
        switch (command.Name)
        {
            case "auth":
                Auth = copy;
                return [];
            case "hello":
                return ApplyHello(request);
            case "reset":
                Reset();
                return [];
            case "client|id":
                KnowsId = true;
                return [];
            case "client|maint_notifications":
                WantsMaintenanceNotifications = request.Is(2, "ON"u8);
                return [];
            case "monitor":
                IsMonitor = true;
                break;
            case "client|tracking":
                ApplyTracking(copy);
                break;
            case "himport|prepare":
                ForgetFieldset(request.Text(2));
                (_fieldsets ??= new(StringComparer.Ordinal))[request.Text(2)] = copy;
                Bytes += copy.Size;
                break;
            case "himport|discard":
                ForgetFieldset(request.Text(2));
                break;
            case "himport|discardall":
                Bytes -= _fieldsets?.Values.Sum(prepare => (long)prepare.Size) ?? 0;
                _fieldsets = null;
                break;
            case "client|setinfo":
                _settings[request.Is(2, "LIB-NAME"u8) ? "lib-name" : "lib-ver"] = copy;
                break;
            case var _ when command.Action == RouterAction.Subscription:
                ApplySubscription(command, request);
                break;
            default:
                _settings[command.Name] = copy;
                break;
        }

        return [copy];
    }

    private void ForgetFieldset(string name) => Bytes -= _fieldsets is not null && _fieldsets.Remove(name, out var prepare) ? prepare.Size : 0;

    private HashSet<string> SetOf(RoutedCommand command) => _subscriptions[command.Name switch
    {
        "subscribe" or "unsubscribe" => 0,
        "psubscribe" or "punsubscribe" => 1,
        _ => 2,
    }];

    /// <summary>
    /// Records a HELLO for replay, with its AUTH and SETNAME options as separate requests. That way a later AUTH or CLIENT SETNAME replaces them, and a later
    /// HELLO without these options keeps them.
    /// </summary>
    private List<OwnedRequestArguments> ApplyHello(in RequestArguments hello)
    {
        if (hello.Count == 1)
        {
            return [];
        }

        IsResp3 = hello.Is(1, "3"u8);
        List<OwnedRequestArguments> changes = [_settings["hello"] = RouterRequestBuilder.Of("HELLO", hello.Text(1))];
        for (var i = 2; i + 1 < hello.Count; i += 2)
        {
            if (hello.Is(i, "AUTH"u8) && i + 2 < hello.Count)
            {
                Auth = RouterRequestBuilder.Of("AUTH", hello.Text(++i), hello.Text(i + 1));
            }
            else
            {
                changes.Add(_settings["client|setname"] = RouterRequestBuilder.Of("CLIENT", "SETNAME", hello.Text(i + 1)));
            }
        }

        return changes;
    }

    private void ApplyTracking(OwnedRequestArguments request)
    {
        var words = request.View;
        (_isBroadcast, RedirectsTracking, CachingArgument) = (false, false, null);
        for (var i = 3; i < words.Count && words.Is(2, "ON"u8); i++)
        {
            _isBroadcast |= words.Is(i, "BCAST"u8);
            RedirectsTracking |= words.Is(i, "REDIRECT"u8);
            CachingArgument = words.Is(i, "OPTIN"u8) ? "YES" : words.Is(i, "OPTOUT"u8) ? "NO" : CachingArgument;
            i += words.Is(i, "REDIRECT"u8) || words.Is(i, "PREFIX"u8) ? 1 : 0;
        }

        if (!_isBroadcast)
        {
            Bytes -= _tracking.Sum(earlier => earlier.Size);
            _tracking.Clear();
        }

        if (!words.Is(2, "ON"u8))
        {
            return;
        }

        _tracking.Add(request);
        Bytes += request.Size;
    }

    private void ApplySubscription(RoutedCommand command, in RequestArguments request)
    {
        var (set, isAdding) = (SetOf(command), SubscribeCommands.Contains(command.Name));
        if (request.Count == 1)
        {
            Bytes -= set.Sum(SizeOf);
            set.Clear();
        }

        for (var i = 1; i < request.Count; i++)
        {
            var name = request.Text(i);
            if (isAdding ? set.Add(name) : set.Remove(name))
            {
                Bytes += isAdding ? SizeOf(name) : -SizeOf(name);
            }
        }

        IsSubscribed = Array.Exists(_subscriptions, names => names.Count > 0);

        static long SizeOf(string name) => 64 + (2L * name.Length);
    }

    /// <summary>As in Redis, the library's name and version outlive RESET.</summary>
    private void Reset()
    {
        foreach (var kind in _settings.Keys.Where(kind => kind is not ("lib-name" or "lib-ver")).ToArray())
        {
            _settings.Remove(kind);
        }

        _tracking.Clear();
        Array.ForEach(_subscriptions, names => names.Clear());
        (Auth, CachingArgument, _fieldsets, Bytes) = (null, null, null, 0);
        IsResp3 = WantsMaintenanceNotifications = IsMonitor = IsSubscribed = RedirectsTracking = _isBroadcast = false;
    }
}
