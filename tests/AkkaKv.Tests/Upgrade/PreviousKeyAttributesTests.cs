using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Imports;

namespace AkkaKv.Tests.Upgrade;

/// <summary>Moves the same keys with their attributes in the form of the previous release.</summary>
public sealed class PreviousKeyAttributesTests : MovedKeyTests
{
    protected override int FeatureLevel => FeatureLevels.Initial;
}
