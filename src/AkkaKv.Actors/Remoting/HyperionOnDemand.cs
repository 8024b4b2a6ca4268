using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace AkkaKv.Actors.Remoting;

/// <summary>
/// Hyperion for messages without a serializer of their own, made when the first one comes: each of ours has one, and making Hyperion takes a third of the time in which an
/// actor system starts. It stands in the place of Akka's serializer for JSON, too, which would read type names from the wire.
/// </summary>
public sealed class HyperionOnDemand : Serializer
{
    /// <summary>Hyperion's own number.</summary>
    private const int HyperionId = -5;

    private const string SettingsPath = "akka.actor.serialization-settings.hyperion";

    private readonly Lazy<HyperionSerializer> _hyperion;

    /// <summary>Called by the actor system where the serializer's name has no settings.</summary>
    public HyperionOnDemand(ExtendedActorSystem system)
        : this(system, Config.Empty)
    {
    }

    /// <summary>Called by the actor system with the settings of the serializer's name. Those of <c>json</c> list no types, so Hyperion's own stand over them.</summary>
    public HyperionOnDemand(ExtendedActorSystem system, Config settings)
        : base(system) => _hyperion = new(() => Create(system, system.Settings.Config.GetConfig(SettingsPath)?.WithFallback(settings) ?? settings));

    /// <inheritdoc/>
    public override int Identifier => HyperionId;

    /// <inheritdoc/>
    public override bool IncludeManifest => false;

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj) => _hyperion.Value.ToBinary(obj);

    /// <inheritdoc/>
    public override object FromBinary(byte[] bytes, Type type) => _hyperion.Value.FromBinary(bytes, type);

    /// <summary>Hyperion takes an empty list to mean that every type is allowed.</summary>
    private static HyperionSerializer Create(ExtendedActorSystem system, Config settings) =>
        settings.GetStringList("allowed-types", []).Count > 0 && settings.GetBoolean("disallow-unsafe-type")
            ? new HyperionSerializer(system, settings)
            : throw new SerializationException($"{SettingsPath} must list allowed-types and have disallow-unsafe-type on; until then no message passes through Hyperion");
}
