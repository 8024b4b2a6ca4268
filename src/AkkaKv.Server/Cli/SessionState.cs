using AkkaKv.Protocol;

namespace AkkaKv.Server.Cli;

/// <summary>Follows what the user's commands have changed about the connection, so that the prompt can show it and a new connection can restore it.</summary>
internal sealed class SessionState(CliRequest? login, int database, int protocol)
{
    /// <summary>The commands of the open transaction, which take effect only with EXEC; null outside a transaction.</summary>
    private List<CliRequest>? _queued;

    /// <summary>The AUTH command; null: no login.</summary>
    public CliRequest? Login { get; set; } = login;

    public int Database { get; private set; } = database;

    /// <summary>The version of RESP.</summary>
    public int Protocol { get; private set; } = protocol;

    public bool IsInTransaction => _queued is not null;

    public bool IsWatching { get; private set; }

    /// <summary>Takes note of a command and its reply.</summary>
    public void Observe(CliRequest request, RespValue reply)
    {
        if (_queued is { } queued && request.Name == "exec")
        {
            EndTransaction();
            foreach (var (executed, result) in queued.Zip(reply.Items))
            {
                Observe(executed, result);
            }
        }
        else if (_queued is not null && reply is { Kind: RespKind.SimpleString, Text: "QUEUED" })
        {
            _queued.Add(request);
        }
        else if (!reply.IsError)
        {
            Apply(request);
        }
    }

    /// <summary>Forgets MULTI and WATCH, and returns whether either was in effect.</summary>
    public bool EndTransaction()
    {
        var wasOpen = IsInTransaction || IsWatching;
        (_queued, IsWatching) = (null, false);
        return wasOpen;
    }

    private void Apply(CliRequest request)
    {
        Login = request.FindLogin() ?? Login;
        switch (request.Name)
        {
            case "select" when int.TryParse(request.KeywordAt(1), out var selected):
                Database = selected;
                break;
            case "hello" when int.TryParse(request.KeywordAt(1), out var version):
                Protocol = version;
                break;
            case "multi":
                _queued = [];
                break;
            case "watch" or "unwatch":
                IsWatching = request.Name == "watch";
                break;
            case "discard":
                EndTransaction();
                break;
            case "reset":
                EndTransaction();
                (Login, Database, Protocol) = (null, 0, 2);
                break;
        }
    }
}
