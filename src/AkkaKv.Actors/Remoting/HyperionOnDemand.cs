using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace AkkaKv.Actors.Remoting;

/// <summary>
/// Hyperion for the administrative messages on the list <c>allowed-types</c>; any other message without a serializer of its own is refused. It stands in the place of Akka's serializer for JSON,
/// too, which would read type names from the wire. It is made when the first message comes, because that takes a third of the time in which an actor system starts.
/// </summary>
/// <remarks>It has a string manifest, which it ignores: Akka would look up the manifest of any other serializer as the name of a type.</remarks>
public sealed class HyperionOnDemand : SerializerWithStringManifest
{
    /// <summary>Hyperion's own number.</summary>
    private const int HyperionId = -5;

    private const string SettingsPath = "akka.actor.serialization-settings.hyperion";

    private readonly Lazy<HyperionGuard> _guard;
    private readonly Lazy<HyperionSerializer> _hyperion;

    /// <summary>Called by the actor system where the serializer's name has no settings.</summary>
    public HyperionOnDemand(ExtendedActorSystem system)
        : this(system, Config.Empty)
    {
    }

    /// <summary>Called by the actor system with the settings of the serializer's name. Those of <c>json</c> list no types, so Hyperion's own stand over them.</summary>
    public HyperionOnDemand(ExtendedActorSystem system, Config settings)
        : base(system)
    {
        Config Settings() => system.Settings.Config.GetConfig(SettingsPath)?.WithFallback(settings) ?? settings;
        _guard = new(() => CreateGuard(Settings()));
        _hyperion = new(() => new HyperionSerializer(system, HyperionSerializerSettings.Create(Settings()).WithTypeFilter(_guard.Value)));
    }

    /// <inheritdoc/>
    public override int Identifier => HyperionId;

    /// <inheritdoc/>
    public override string Manifest(object o) => "";

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj) =>
        _guard.Value.Lists(obj.GetType()) ? _hyperion.Value.ToBinary(obj) : throw new SerializationException($"{obj.GetType()} has no serializer, and is not in {SettingsPath}.allowed-types");

    /// <inheritdoc/>
    public override object FromBinary(byte[] bytes, string manifest)
    {
        _guard.Value.Check(bytes);
        return _hyperion.Value.FromBinary(bytes, typeof(object));
    }

    /// <summary>Hyperion takes an empty list to mean that every type is allowed, and the two options change its format from the one that the guard knows.</summary>
    private static HyperionGuard CreateGuard(Config settings) =>
        settings.GetStringList("allowed-types", []) is { Count: > 0 } names && settings.GetBoolean("disallow-unsafe-type")
        && !settings.GetBoolean("preserve-object-references", true) && !settings.GetBoolean("version-tolerance", true)
            ? new HyperionGuard(names.Select(name => Type.GetType(name) ?? throw new SerializationException($"{SettingsPath}.allowed-types: there is no type {name}")))
            : throw new SerializationException(
                $"{SettingsPath} must list allowed-types, with disallow-unsafe-type on, and preserve-object-references and version-tolerance off; until then no message passes through Hyperion");
}
