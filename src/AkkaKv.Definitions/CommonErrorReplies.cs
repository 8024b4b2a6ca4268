using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions;

/// <summary>The error replies that many commands share, in Redis 7.0's words, without '-' and line end.</summary>
public static class CommonErrorReplies
{
    /// <summary>The error for a change of the cluster's catalog that was never proposed.</summary>
    public const string CatalogNotAgreed =
        "NOQUORUM A change of users, settings, functions or indexes needs a majority of the sentinels, and they have not agreed in time. Nothing was changed.";

    /// <summary>A request's top-level command name for error messages: as the client sent it, in upper case.</summary>
    public static string Container(in RequestArguments request) => Encoding.Latin1.GetString(request[0]).ToUpperInvariant();

    /// <summary>The error for a key whose type does not fit the command.</summary>
    public static ReadOnlySpan<byte> WrongType => "WRONGTYPE Operation against a key holding the wrong kind of value"u8;

    /// <summary>The error for an invalid option or combination of arguments.</summary>
    public static ReadOnlySpan<byte> Syntax => "ERR syntax error"u8;

    /// <summary>The error for an argument or value that is not a 64-bit integer.</summary>
    public static ReadOnlySpan<byte> NotAnInteger => "ERR value is not an integer or out of range"u8;

    /// <summary>The error for an argument that is not an integer of at least 1 (or, for some commands, 0).</summary>
    public static ReadOnlySpan<byte> NotPositive => "ERR value is out of range, must be positive"u8;

    /// <summary>The error for an argument or value that is not a floating-point number.</summary>
    public static ReadOnlySpan<byte> NotAFloat => "ERR value is not a valid float"u8;

    /// <summary>The error for a missing key that the command requires.</summary>
    public static ReadOnlySpan<byte> NoSuchKey => "ERR no such key"u8;

    /// <summary>The error for a database number that is out of range.</summary>
    public static ReadOnlySpan<byte> DatabaseOutOfRange => "ERR DB index is out of range"u8;

    /// <summary>The error for a result that would be longer than proto-max-bulk-len.</summary>
    public static ReadOnlySpan<byte> StringTooLong => "ERR string exceeds maximum allowed size (proto-max-bulk-len)"u8;

    /// <summary>The error for a client that has not authenticated.</summary>
    public static ReadOnlySpan<byte> NoAuth => "NOAUTH Authentication required."u8;

    /// <summary>The error for a wrong user name or password, or a disabled user.</summary>
    public static ReadOnlySpan<byte> WrongPass => "WRONGPASS invalid username-password pair or user is disabled."u8;

    /// <summary>The error for a write on a read-only replica.</summary>
    public static ReadOnlySpan<byte> ReadOnly => "READONLY You can't write against a read only replica."u8;

    /// <summary>The error of a master that has no lease. The READONLY prefix makes clients look for the master again.</summary>
    public static ReadOnlySpan<byte> Fenced => "READONLY This master has no lease from a majority of the sentinels; another node may be the master."u8;

    /// <summary>The error for DEBUG when enable-debug-command does not allow it.</summary>
    public static ReadOnlySpan<byte> DebugNotAllowed =>
        "ERR DEBUG command not allowed. If the enable-debug-command option is set to \"local\", you can run it from a local connection, "u8
            + "otherwise you need to set this option in the configuration file, and then restart the server."u8;

    /// <summary>The error for a write when fewer replicas are connected and current than min-replicas-to-write requires.</summary>
    public static ReadOnlySpan<byte> NoReplicas => "NOREPLICAS Not enough good replicas to write."u8;

    /// <summary>The error of a replica whose link to the master is down and that may not serve stale data.</summary>
    public static ReadOnlySpan<byte> MasterDown => "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'."u8;

    /// <summary>The error for an administrative command in the replication stream.</summary>
    public static ReadOnlySpan<byte> NotFromMaster => "ERR administrative commands are not allowed in the replication stream"u8;

    /// <summary>The error for a write while saving the RDB file fails.</summary>
    public static ReadOnlySpan<byte> SavingFails =>
        "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to disk. Commands that may modify the data set are "u8
            + "disabled, because this instance is configured to report errors during writes if RDB snapshotting fails (stop-writes-on-bgsave-error option). "u8
            + "Please check the Redis logs for details about the RDB error."u8;

    /// <summary>The error for a command that arrives while a data set is being loaded.</summary>
    public static ReadOnlySpan<byte> Loading => "LOADING Redis is loading the dataset in memory"u8;

    /// <summary>The error for a command that is refused because maxmemory is reached.</summary>
    public static ReadOnlySpan<byte> OutOfMemory => "OOM command not allowed when used memory > 'maxmemory'."u8;

    /// <summary>The error for a command that is refused because the operating system gives no more memory.</summary>
    public static ReadOnlySpan<byte> NoMemory => "OOM the system gives no more memory, the command was not executed"u8;

    /// <summary>The error for EXEC after a command of the transaction could not be queued.</summary>
    public static ReadOnlySpan<byte> ExecAbort => "EXECABORT Transaction discarded because of previous errors."u8;

    /// <summary>The BUSY error sent while a long-running script blocks the server.</summary>
    public static ReadOnlySpan<byte> BusyWith(bool isEval) => isEval
        ? "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE."u8
        : "BUSY Redis is busy running a script. You can only call FUNCTION KILL or SHUTDOWN NOSAVE."u8;

    /// <summary>The error for a command that is not allowed inside a transaction.</summary>
    public static ReadOnlySpan<byte> NotInTransaction => "ERR Command not allowed inside a transaction"u8;

    /// <summary>The maximum number of bytes of a name, or of all arguments, that an error quotes.</summary>
    public const int ShownMax = 128;

    /// <summary>Formats a name for quoting in an error reply: truncated to a maximum length and, as in Redis, at the first zero byte.</summary>
    public static string Shown(ReadOnlySpan<byte> name, int max = ShownMax)
    {
        int end = name.IndexOf((byte)0);
        return Encoding.Latin1.GetString(name[..Math.Min(end < 0 ? name.Length : end, max)]);
    }

    /// <summary>Asks a router to send a request again while its client has no other in flight.</summary>
    public static ReadOnlySpan<byte> MustRunAlone =>
        "TRYAGAIN A transaction across shards must run alone, and its script has reached another shard; nothing was executed"u8;

    /// <summary>Asks a router to send a request again after the earlier one that got <see cref="MustRunAlone"/>.</summary>
    public static ReadOnlySpan<byte> MustRunLater => "TRYAGAIN A transaction across shards must run before this request; nothing was executed"u8;
}
