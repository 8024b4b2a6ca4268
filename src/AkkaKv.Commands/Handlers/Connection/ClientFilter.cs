using System.Globalization;
using System.Text;
using AkkaKv.Definitions.Access;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Connection;

/// <summary>The filters of CLIENT KILL and CLIENT LIST. All must hold; one that is given twice has its last value, as in Redis.</summary>
internal sealed class ClientFilter
{
    private const int FirstArgument = 2;
    private const string Negation = "NOT-";
    private const string SyntaxError = "ERR syntax error";

    /// <summary>
    /// The client flag letters that Valkey accepts in the FLAGS filter of CLIENT KILL and CLIENT LIST. Some stand for states that never occur in AkkaKv.
    /// </summary>
    private const string KnownFlags = "ABEIMNOPRSTUbcdeirtux";

    private static readonly string[] Negatable = ["ID", "TYPE", "ADDR", "LADDR", "USER", "NAME", "FLAGS", "LIB-NAME", "LIB-VER", "DB", "CAPA", "IP"];
    private static readonly string[] Names = [.. Negatable, .. Negatable.Select(name => Negation + name), "MAXAGE", "IDLE", "SKIPME"];

    private readonly CommandContext _context;
    private readonly AccessControl _access;
    private readonly Dictionary<string, Func<ClientSession, bool>> _tests = new(StringComparer.Ordinal);
    private readonly long _callerId;
    private readonly long _nowMs;
    private int _index = FirstArgument;
    private bool _skipsCaller;
    private HashSet<long>? _ids;
    private ClientType? _type;

    private ClientFilter(CommandContext context, AccessControl access, bool skipsOwn)
    {
        (_context, _access) = (context, access);
        (_callerId, _nowMs) = (context.Session.Id, context.NowMs);
        _skipsCaller = skipsOwn;
    }

    /// <summary>Whether the CLIENT KILL or CLIENT LIST filter matches only blocked clients (FLAGS b).</summary>
    public bool WantsBlocked { get; private set; }

    /// <summary>Whether a word is the name of a CLIENT KILL or CLIENT LIST filter.</summary>
    public static bool IsName(ReadOnlySpan<byte> word) => FindName(word) is not null;

    /// <summary>Parses the filters of a CLIENT KILL or CLIENT LIST command. If they are invalid, writes an error reply and returns null.</summary>
    /// <param name="context">The running CLIENT KILL or CLIENT LIST command.</param>
    /// <param name="skipsOwn">The default for SKIPME.</param>
    public static ClientFilter? Read(CommandContext context, AccessControl access, bool skipsOwn)
    {
        var filter = new ClientFilter(context, access, skipsOwn);
        while (filter._index < context.Args.Count)
        {
            if (filter.ReadOne() is { } error)
            {
                context.Reply.Error(error);
                return null;
            }
        }

        return filter;
    }

    public bool Matches(ClientSession session)
    {
        foreach (Func<ClientSession, bool> test in _tests.Values)
        {
            if (!test(session))
            {
                return false;
            }
        }

        return !_skipsCaller || session.Id != _callerId;
    }

    /// <summary>The matching connections, by ascending id. With an ID filter, no other connection is visited.</summary>
    public IReadOnlyList<ClientSession> FindAll(SessionRegistry sessions) =>
        _ids is not null ? [.. _ids.Order().Select(sessions.Find).OfType<ClientSession>().Where(Matches)]
        : _type == ClientType.PubSub ? sessions.FindSubscribers(Matches)
        : sessions.FindAll(Matches);

    private static string? FindName(ReadOnlySpan<byte> word)
    {
        foreach (string name in Names)
        {
            if (Ascii.EqualsIgnoreCase(word, name))
            {
                return name;
            }
        }

        return null;
    }

    private static string HostOf(string address) => address[..Math.Max(0, address.LastIndexOf(':'))].Trim('[', ']');

    private string? ReadOne()
    {
        if (_index + 1 >= _context.Args.Count || FindName(_context.Args[_index]) is not { } name)
        {
            return SyntaxError;
        }

        ReadOnlySpan<byte> value = _context.Args[_index + 1];
        _index += 2;
        string text = Encoding.UTF8.GetString(value);
        return name.Replace(Negation, "", StringComparison.Ordinal) switch
        {
            "ID" => ReadIds(name, value),
            "TYPE" => ReadType(name, value),
            "USER" => _access.Find(AclByteStringConverter.Of(value)) is { } user
                ? Add(name, session => session.Account == user)
                : $"ERR No such user '{Encoding.Latin1.GetString(value)}'",
            "ADDR" => Add(name, session => session.ShownAddress == text),
            "LADDR" => Add(name, session => session.ShownLocalAddress == text),
            "IP" => Add(name, session => HostOf(session.ShownAddress) == text),
            "NAME" => Add(name, session => text.Length > 0 && session.Name == text),
            "LIB-NAME" => Add(name, session => text.Length > 0 && session.LibraryName == text),
            "LIB-VER" => Add(name, session => text.Length > 0 && session.LibraryVersion == text),
            "FLAGS" => ReadFlags(name, Encoding.Latin1.GetString(value)),
            "CAPA" => text.All(letter => letter == 'r')
                ? Add(name, session => text.Length == 0 || session.TakesRedirects)
                : $"ERR Unknown capa found in the {(name == "CAPA" ? "provided" : name)} filter: {Encoding.Latin1.GetString(value)}",
            "DB" => ReadDatabase(name, value),
            "MAXAGE" => ReadSeconds(name, value, session => session.CreatedAtMs),
            "IDLE" => ReadSeconds(name, value, session => session.LastInteractionMs),
            _ => ReadSkip(value),
        };
    }

    /// <summary>Adds a CLIENT KILL or CLIENT LIST filter. Always returns null, so that the caller can pass the result on as "no error".</summary>
    private string? Add(string name, Func<ClientSession, bool> test)
    {
        _tests[name] = name.StartsWith(Negation, StringComparison.Ordinal) ? session => !test(session) : test;
        return null;
    }

    private string? ReadIds(string name, ReadOnlySpan<byte> first)
    {
        bool isValid = DecimalNumber.TryParse(first, out long id) && id > 0;
        HashSet<long> ids = [id];
        for (; isValid && _index < _context.Args.Count && DecimalNumber.TryParse(_context.Args[_index], out id); _index++)
        {
            isValid = id > 0;
            ids.Add(id);
        }

        _ids = name == "ID" ? ids : _ids;
        return isValid ? Add(name, session => ids.Contains(session.Id)) : "ERR client-id should be greater than 0";
    }

    private string? ReadType(string name, ReadOnlySpan<byte> value)
    {
        if (!ClientTypeClassifier.TryParse(value, out ClientType type))
        {
            return $"ERR Unknown client type '{Encoding.Latin1.GetString(value)}'";
        }

        _type = name == "TYPE" ? type : _type;
        return Add(name, session => ClientTypeClassifier.Of(session) == type);
    }

    private string? ReadFlags(string name, string letters)
    {
        if (!letters.All(KnownFlags.Contains))
        {
            return $"ERR Unknown flags found in the {(name == "FLAGS" ? "provided" : name)} filter: {letters}";
        }

        char[] wanted = [.. letters.Distinct()];
        WantsBlocked = name == "FLAGS" ? wanted.Contains('b') : WantsBlocked;
        return Add(name, session => wanted.All(ClientDescription.Flags(session, showsReadOnly: true).Contains));
    }

    private string? ReadDatabase(string name, ReadOnlySpan<byte> value)
    {
        if (!DecimalNumber.TryParse(value, out long index) || index is < int.MinValue or > int.MaxValue)
        {
            return $"ERR {name} is not an integer or out of range";
        }

        int last = _context.Store.DatabaseCount - 1;
        return index >= 0 && index <= last
            ? Add(name, session => session.DatabaseIndex == index)
            : string.Create(CultureInfo.InvariantCulture, $"ERR {name} number should be between 0 and {last}");
    }

    private string? ReadSeconds(string name, ReadOnlySpan<byte> value, Func<ClientSession, long> sinceMs)
    {
        // In Redis 7.0 mode, MAXAGE gives the same error for a non-integer and for a value below 1.
        if (!DecimalNumber.TryParse(value, out long seconds) || (seconds < 1 && name == "MAXAGE" && !_context.Settings.RepliesAsRedis8))
        {
            return $"ERR {name.ToLowerInvariant()} is not an integer or out of range";
        }

        return seconds > 0
            ? Add(name, session => (_nowMs - sinceMs(session)) / 1000 >= seconds)
            : $"ERR {name.ToLowerInvariant()} should be greater than 0";
    }

    private string? ReadSkip(ReadOnlySpan<byte> value)
    {
        _skipsCaller = Ascii.EqualsIgnoreCase(value, "yes"u8);
        return _skipsCaller || Ascii.EqualsIgnoreCase(value, "no"u8) ? null : SyntaxError;
    }
}
