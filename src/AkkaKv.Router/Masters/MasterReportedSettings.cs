using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;

namespace AkkaKv.Router.Masters;

/// <summary>The masters' settings that the router applies to its clients.</summary>
/// <param name="IdleTimeoutSeconds">The masters' <c>timeout</c> setting: seconds after which an idle client is disconnected.</param>
/// <param name="BulkLengthMax">The masters' <c>proto-max-bulk-len</c> setting: the maximum size of one argument.</param>
/// <param name="InputBytesMax">The masters' <c>client-query-buffer-limit</c> setting: the maximum size of a client's unprocessed input.</param>
/// <param name="Normal">The output limit for normal clients (<c>client-output-buffer-limit normal</c>).</param>
/// <param name="PubSub">The output limit for subscribers (<c>client-output-buffer-limit pubsub</c>).</param>
/// <param name="HasKeyRules">Whether some user may use some keys but not others.</param>
internal sealed record MasterReportedSettings(
    long IdleTimeoutSeconds, long BulkLengthMax, long InputBytesMax, ClientOutputLimit Normal, ClientOutputLimit PubSub, bool HasKeyRules)
{
    private const long Megabyte = 1024 * 1024;

    /// <summary>Redis's default settings, which the router uses when the masters do not report theirs.</summary>
    public static MasterReportedSettings Default { get; } = new(
        0, RequestLimits.BulkLengthDefaultMax, 1024 * Megabyte, default, new(32 * Megabyte, 8 * Megabyte, 60), HasKeyRules: false);

    /// <summary>Reads the reply to CLIENT ROUTED REPORT, which later releases may extend.</summary>
    public static MasterReportedSettings? Read(RespValue reply) =>
        reply.Items.Select(item => item.Integer).ToArray() is [var timeout, var bulk, var input, var hard, var soft, var seconds, var pubSubHard,
            var pubSubSoft, var pubSubSeconds, var keyRules, ..]
            ? new(timeout, bulk, input, new(hard, soft, (int)seconds), new(pubSubHard, pubSubSoft, (int)pubSubSeconds), keyRules != 0)
            : null;
}
