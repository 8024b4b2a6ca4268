namespace AkkaKv.Simulation.Links;

/// <summary>An unexpected exception that a scripted test injects into the product. Logging it does not fail the simulation.</summary>
internal sealed class InjectedDefectException() : Exception("a defect that the test has injected");
