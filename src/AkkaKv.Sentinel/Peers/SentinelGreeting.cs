using System.Globalization;
using AkkaKv.Protocol;

namespace AkkaKv.Sentinel;

/// <summary>
/// What Redis's sentinels publish on <see cref="Channel"/> of every instance, and on each other's ports: who they are and where they take
/// the master to be. Eight fields by comma: <c>ip,port,runid,current_epoch,master_name,master_ip,master_port,master_config_epoch</c>.
/// </summary>
public sealed record SentinelGreeting(
    string SenderId, HostPort SenderAddress, long CurrentEpoch, string MasterName, HostPort MasterAddress, long ConfigEpoch)
{
    /// <summary>The channel.</summary>
    public const string Channel = "__sentinel__:hello";

    private const int FieldCount = 8;

    /// <summary>Reads a greeting; null when it is none.</summary>
    public static SentinelGreeting? Parse(string payload)
    {
        var fields = payload.Split(',', FieldCount + 1);
        if (fields.Length != FieldCount
            || !TryPort(fields[1], out var senderPort)
            || !TryEpoch(fields[3], out var currentEpoch)
            || !TryPort(fields[6], out var masterPort)
            || !TryEpoch(fields[7], out var configEpoch)
            || fields[0].Length == 0 || fields[2].Length == 0 || fields[4].Length == 0 || fields[5].Length == 0)
        {
            return null;
        }
        return new SentinelGreeting(
            fields[2], new HostPort(fields[0], senderPort), currentEpoch, fields[4], new HostPort(fields[5], masterPort), configEpoch);
    }

    /// <summary>The form that is published.</summary>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{SenderAddress.Host},{SenderAddress.Port},{SenderId},{CurrentEpoch},{MasterName},{MasterAddress.Host},{MasterAddress.Port},{ConfigEpoch}");

    private static bool TryPort(string text, out int port) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out port) && port is > 0 and <= 65535;

    private static bool TryEpoch(string text, out long epoch) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out epoch);
}
