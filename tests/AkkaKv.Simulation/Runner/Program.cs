using System.Diagnostics;
using AkkaKv.Platform;

namespace AkkaKv.Simulation.Runner;

internal static class Program
{
    public static int Main(string[] arguments)
    {
        Trace.Listeners.Clear();
        Trace.Listeners.Add(new ThrowingAssertionListener());
        return SimulatorCommandLine.Run(arguments);
    }

    /// <summary>Makes a failed Debug.Assert fail its world. By default it ends the process, which does not name the seed.</summary>
    private sealed class ThrowingAssertionListener : DefaultTraceListener
    {
        public override void Fail(string? message, string? detailMessage) => throw new BrokenInvariantException(message ?? "");
    }
}
