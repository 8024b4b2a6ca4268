namespace AkkaKv.Simulation.Runner;

internal static class Program
{
    public static int Main(string[] arguments) => SimulatorCommandLine.Run(arguments);
}
