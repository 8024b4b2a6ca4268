using System.CommandLine;
using AkkaKv.Proof.Fuzz;
using AkkaKv.Proof.Mutations;
using AkkaKv.Proof.Soak;
using AkkaKv.Proof.Soak.Endurance;
using AkkaKv.Proof.Soak.Scaling;
using AkkaKv.Proof.Stems;

var root = new RootCommand(
    "Proof that anyone can rerun: real processes under faults, with histories that are checked; fuzzing of everything that parses bytes from outside.");
root.Add(SoakCommand.Create());
root.Add(ScalingSoakCommand.Create());
root.Add(EnduranceCommand.Create());
root.Add(FuzzCommand.Create());
root.Add(MutantsCommand.Create());
root.Add(StemsCommand.Create());
root.Add(FuzzCommand.CreateOne());
var parsed = root.Parse(args);
// On a stop signal, the soaks need time to end their processes, unmount their disks and report. The other commands exit at once.
TimeSpan? patience = parsed.CommandResult.Command.Name is SoakCommand.Name or ScalingSoakCommand.Name or EnduranceCommand.Name ? TimeSpan.FromMinutes(5) : null;
return await parsed.InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = patience });
