using AkkaKv.Platform;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Machines;

/// <summary>The random numbers of one process.</summary>
internal sealed class SeededRandomSource(SimulationRandom random) : IRandomSource
{
    public void Fill(Span<byte> bytes)
    {
        foreach (ref var target in bytes)
        {
            target = (byte)random.Next();
        }
    }
}
