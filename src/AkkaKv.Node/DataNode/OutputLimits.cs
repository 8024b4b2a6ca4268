using AkkaKv.Commands.Parameters;
using AkkaKv.Commands.Sessions;

namespace AkkaKv.Node.DataNode;

/// <summary>client-output-buffer-limit as it is in force, read once and not for every reply.</summary>
internal sealed class OutputLimits
{
    /// <summary>Takes the limits from the settings.</summary>
    public OutputLimits(ServerSettings settings) => Read(settings);

    /// <summary>For plain clients.</summary>
    public ClientOutputLimit Normal { get; private set; }

    /// <summary>For clients that listen to channels.</summary>
    public ClientOutputLimit PubSub { get; private set; }

    /// <summary>For that client. A connection that a router's clients share has none, because the router applies them.</summary>
    public ClientOutputLimit Of(ClientSession session) => session.Router is { Role: RouterLinkRole.Shared } ? default : session.IsSubscribed ? PubSub : Normal;

    /// <summary>Takes them again, after a change.</summary>
    public void Read(ServerSettings settings)
    {
        Normal = ClientOutputLimits.Of(settings, "normal");
        PubSub = ClientOutputLimits.Of(settings, "pubsub");
    }
}
