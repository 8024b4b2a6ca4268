using AkkaKv.Engine.Sessions;

namespace AkkaKv.Commands.Handlers.Connection;

/// <summary>The types by which CLIENT LIST and CLIENT KILL choose connections.</summary>
internal enum ClientType
{
    Normal,
    Master,
    Replica,
    PubSub,
}

internal static class ClientTypeClassifier
{
    private static readonly (string Word, ClientType Type)[] Words =
    [
        ("normal", ClientType.Normal), ("master", ClientType.Master), ("slave", ClientType.Replica), ("primary", ClientType.Master),
        ("replica", ClientType.Replica), ("pubsub", ClientType.PubSub),
    ];

    public static ClientType Of(ClientSession session) => session.Kind switch
    {
        SessionKind.Master => ClientType.Master,
        SessionKind.Replica => ClientType.Replica,
        _ => session.IsSubscribed ? ClientType.PubSub : ClientType.Normal,
    };

    public static bool TryParse(ReadOnlySpan<byte> word, out ClientType type)
    {
        foreach ((string known, ClientType knownType) in Words)
        {
            if (System.Text.Ascii.EqualsIgnoreCase(word, known))
            {
                type = knownType;
                return true;
            }
        }

        type = ClientType.Normal;
        return false;
    }
}
