using AkkaKv.Definitions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Execution;

/// <summary>The kinds of the errors that the checks before a command return. Each is known by its code or as a constant, so its words may change.</summary>
internal static class RefusalKinds
{
    /// <summary>Never pass it a command's reply, which a script or a user's text may have chosen.</summary>
    public static ErrorKind Of(ReadOnlySpan<byte> refusal) => refusal switch
    {
        _ when refusal.StartsWith("MOVED "u8) => ErrorKind.Moved,
        _ when refusal.StartsWith("READONLY "u8) => refusal.SequenceEqual(CommonErrorReplies.Fenced) ? ErrorKind.Fenced : ErrorKind.NotMaster,
        _ when refusal.StartsWith("NOREPLICAS "u8) => refusal.SequenceEqual(CommonErrorReplies.NoReplicas) ? ErrorKind.NotExecuted : ErrorKind.NotServing,
        _ when refusal.StartsWith("LOADING "u8) => ErrorKind.NotServing,
        _ when refusal.StartsWith("UNKNOWNOUTCOME "u8) => ErrorKind.UnknownOutcome,
        _ when refusal.SequenceEqual(SlotOwnershipCheck.NotKnown) || refusal.SequenceEqual(SlotOwnershipCheck.Closed) => ErrorKind.NotMaster,
        _ when refusal.SequenceEqual(LockedKeyCheck.Stuck) => ErrorKind.StuckLock,
        _ when refusal.SequenceEqual(CommonErrorReplies.MustRunAlone) => ErrorKind.MustRunAlone,
        _ when refusal.SequenceEqual(CommonErrorReplies.MustRunLater) => ErrorKind.MustRunLater,
        _ => ErrorKind.NotExecuted,
    };
}
