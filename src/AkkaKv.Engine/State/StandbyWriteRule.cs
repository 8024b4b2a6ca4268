using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Sessions;

namespace AkkaKv.Engine.State;

/// <summary>Decides who may write in a cluster that has a primary or a standby: a primary's clients, and a standby's follower.</summary>
internal static class StandbyWriteRule
{
    public static ReadOnlySpan<byte> NotFollowing => "STANDBY This cluster is not a standby of that generation"u8;

    public static ReadOnlySpan<byte> IsStandby => "STANDBY This cluster is a standby. Send writes to its primary"u8;

    /// <summary>The code makes routers and clients try again.</summary>
    public static ReadOnlySpan<byte> InDoubt => "LOADING This master has not confirmed yet whether its cluster is the primary or the standby"u8;

    /// <summary>The error for a write of the session; empty if it may write. A slot move writes whatever the role is.</summary>
    public static ReadOnlySpan<byte> FindRefusal(ServerSettings settings, ClientSession session)
    {
        if ((settings.Role.Generation == 0 && !settings.IsPairedAtSentinels) || session.Import is not null)
        {
            return default;
        }

        if (settings.IsRoleInDoubt)
        {
            return InDoubt;
        }

        if (session.FollowedGeneration == 0)
        {
            return settings.Role.IsReadOnly ? IsStandby : default;
        }

        return settings.Role.IsReadOnly && settings.Role.Generation == session.FollowedGeneration ? default : NotFollowing;
    }
}
