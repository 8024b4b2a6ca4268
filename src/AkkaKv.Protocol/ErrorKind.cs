namespace AkkaKv.Protocol;

/// <summary>What an error says about its request. The values travel in <see cref="ErrorMarks"/> and are kept in stored results, so they never change.</summary>
public enum ErrorKind : byte
{
    /// <summary>No error, or one that is the command's own result, such as WRONGTYPE or whatever a script returns. The request may have written.</summary>
    None = 0,

    /// <summary>The request was refused for a reason that no other master would lift.</summary>
    NotExecuted = (byte)'N',

    /// <summary>As <see cref="NotExecuted"/>, for an EXEC.</summary>
    Aborted = (byte)'A',

    /// <summary>The words of a refusal, with which a script's call can fail too. Only a sentence is read as this kind.</summary>
    NotUnderstood = (byte)'?',

    /// <summary>This shard lacks the index or library, which others may have.</summary>
    NotFound = (byte)'X',

    /// <summary>Another shard has the slot.</summary>
    Moved = (byte)'M',

    /// <summary>The node is a replica, or does not know at present whether it has the keys.</summary>
    NotMaster = (byte)'R',

    /// <summary>The master has no lease.</summary>
    Fenced = (byte)'F',

    /// <summary>The node is loading, or lacks a majority of its quorum.</summary>
    NotServing = (byte)'S',

    /// <summary>A transaction across shards cannot use one of its shards.</summary>
    ShardUnavailable = (byte)'T',

    /// <summary>A key is locked by a transaction that waits for another shard.</summary>
    StuckLock = (byte)'K',

    /// <summary>A session that watched keys at another shard has ended.</summary>
    WatchEnded = (byte)'W',

    /// <summary>A script has reached another shard and was undone. It may run when its client has no other request in flight.</summary>
    MustRunAlone = (byte)'O',

    /// <summary>The request would have overtaken one that the router will repeat, or a large read whose reply the router may not have yet.</summary>
    MustRunLater = (byte)'L',

    /// <summary>CLIENT UNBLOCK has ended the wait.</summary>
    Unblocked = (byte)'B',

    /// <summary>The reply is withheld because no majority has confirmed it. The next master may have it.</summary>
    WithheldByQuorum = (byte)'Q',

    /// <summary>The request was executed, but its reply is withheld because the disk has failed.</summary>
    WithheldByDisk = (byte)'D',

    /// <summary>The request may or may not have taken effect.</summary>
    UnknownOutcome = (byte)'U',
}

/// <summary>An error's text, without the leading minus, and its kind.</summary>
public sealed record TypedError(ErrorKind Kind, string Text)
{
    /// <summary>The first word.</summary>
    public ReadOnlySpan<char> Code => Text.IndexOf(' ', StringComparison.Ordinal) is >= 0 and int end ? Text.AsSpan(0, end) : Text;
}

/// <summary>The groups of <see cref="ErrorKind"/>.</summary>
public static class ErrorKindGroups
{
    /// <summary>Whether a transaction across shards is the reason for a refusal.</summary>
    public static bool IsOfTransaction(this ErrorKind kind) =>
        kind is ErrorKind.ShardUnavailable or ErrorKind.StuckLock or ErrorKind.WatchEnded or ErrorKind.MustRunAlone or ErrorKind.MustRunLater;

    /// <summary>Whether a master refuses the link's later requests too, until its router has begun to repeat them all in order.</summary>
    public static bool HaltsLink(this ErrorKind kind) => kind == ErrorKind.Moved || kind.IsOfTransaction();

    /// <summary>Whether the request was refused because this node, or another shard's node that it needs, is not a serving master.</summary>
    public static bool IsFromNonMaster(this ErrorKind kind) => kind is ErrorKind.NotMaster or ErrorKind.Fenced || kind.IsOfTransaction();

    /// <summary>Whether no part of the request was executed.</summary>
    public static bool SaysNotExecuted(this ErrorKind kind) =>
        kind is ErrorKind.NotExecuted or ErrorKind.Aborted or ErrorKind.Moved or ErrorKind.NotServing || kind.IsFromNonMaster();

    /// <summary>Whether the master cannot tell if what the request did or read will last.</summary>
    public static bool IsUnconfirmed(this ErrorKind kind) => kind is ErrorKind.WithheldByQuorum or ErrorKind.UnknownOutcome;

    /// <summary>Whether the error was sent in place of the command's real reply.</summary>
    public static bool HidesReply(this ErrorKind kind) => kind == ErrorKind.WithheldByDisk || kind.IsUnconfirmed();
}
