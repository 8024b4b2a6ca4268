using System.CommandLine;

namespace AkkaKv.Proof.Soak.Scaling;

/// <summary>
/// The <c>scaling</c> soak test command: adds, removes and kills a cluster's processes while clients send requests. Exits with 0 if the test passes and 1 if it
/// fails.
/// </summary>
internal static class ScalingSoakCommand
{
    public const string Name = "scaling";

    /// <summary>Defines the <c>scaling</c> command and its options.</summary>
    public static Command Create()
    {
        var command = new Command(Name,
            "Start data nodes and stop them again, kill processes between, and check that clients of the router lose and double nothing: 0 passed, 1 failed.");
        var minutes = new Option<double>("--minutes") { Description = "How long it goes on.", DefaultValueFactory = _ => 10 };
        var seed = new Option<int>("--seed")
        {
            Description = "Decides what happens to whom and when.",
            DefaultValueFactory = _ => Environment.TickCount & 0xFFFFFF,
        };
        var pace = new Option<int>("--pace") { Description = "Mean milliseconds between two operations of one client.", DefaultValueFactory = _ => 40 };
        command.Add(minutes);
        command.Add(seed);
        command.Add(pace);
        command.SetAction(async (parsed, cancel) =>
            await ScalingRun.ExecuteAsync(TimeSpan.FromMinutes(parsed.GetValue(minutes)), parsed.GetValue(seed), parsed.GetValue(pace), Console.Out,
                cancel) ? 0 : 1);
        return command;
    }
}
