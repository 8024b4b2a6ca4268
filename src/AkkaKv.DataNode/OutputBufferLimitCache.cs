using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Sessions;

namespace AkkaKv.DataNode;

/// <summary>A parsed copy of client-output-buffer-limit, so that the setting is not parsed for every reply.</summary>
internal sealed class OutputBufferLimitCache
{
    /// <summary>Reads the output buffer limits from the settings.</summary>
    public OutputBufferLimitCache(ServerSettings settings) => Read(settings);

    /// <summary>The output buffer limit for normal clients.</summary>
    public ClientOutputLimit Normal { get; private set; }

    /// <summary>The output buffer limit for pub/sub subscribers.</summary>
    public ClientOutputLimit PubSub { get; private set; }

    /// <summary>The output buffer limit for a client. A router's shared connection has none, because the router enforces the limits.</summary>
    public ClientOutputLimit Of(ClientSession session) =>
        session.Router is { Role: RouterConnectionRole.Shared } ? default : session.IsSubscribed ? PubSub : session.IsMember ? default : Normal;

    /// <summary>Reads the output buffer limits again after the setting has changed.</summary>
    public void Read(ServerSettings settings)
    {
        Normal = ClientOutputLimits.Of(settings, "normal");
        PubSub = ClientOutputLimits.Of(settings, "pubsub");
    }
}
