using System.Globalization;
using AkkaKv.Protocol;

namespace AkkaKv.Cluster;

/// <summary>
/// The hello that Redis Sentinels publish on <see cref="Channel"/> of every instance and of each other: the sender's identity and its master configuration. It
/// has eight comma-separated fields: <c>ip,port,runid,current_epoch,master_name,master_ip,master_port,master_config_epoch</c>.
/// </summary>
public sealed record RedisSentinelHello(
    string SenderId, HostPort SenderAddress, long CurrentEpoch, string MasterName, HostPort MasterAddress, long ConfigEpoch)
{
    /// <summary>The pub/sub channel on which Redis Sentinels publish their hellos.</summary>
    public const string Channel = "__sentinel__:hello";

    private const int FieldCount = 8;

    /// <summary>Parses a hello; null if it is malformed.</summary>
    public static RedisSentinelHello? Parse(string payload)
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
        return new RedisSentinelHello(
            fields[2], new HostPort(fields[0], senderPort), currentEpoch, fields[4], new HostPort(fields[5], masterPort), configEpoch);
    }

    /// <summary>The hello as published: eight comma-separated fields.</summary>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{SenderAddress.Host},{SenderAddress.Port},{SenderId},{CurrentEpoch},{MasterName},{MasterAddress.Host},{MasterAddress.Port},{ConfigEpoch}");

    private static bool TryPort(string text, out int port) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out port) && port is > 0 and <= 65535;

    private static bool TryEpoch(string text, out long epoch) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out epoch);
}
