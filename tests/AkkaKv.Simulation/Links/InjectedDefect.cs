namespace AkkaKv.Simulation.Links;

/// <summary>An exception that the product does not expect. A scripted test asks for it, so logging it does not fail the world.</summary>
internal sealed class InjectedDefect() : Exception("a defect that the test has injected");
