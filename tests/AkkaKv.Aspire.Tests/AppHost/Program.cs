// An app host whose only client waits for the resource, and runs a script at the address that it is given. The exit code is the client's.
const string Client = """
    exec 3<>"/dev/tcp/${ConnectionStrings__cache/://}" && printf 'EVAL "return 40 + 2" 0\r\n' >&3 && read -r answer <&3 && [[ $answer == :42* ]]
    """;

var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { Args = args, DisableDashboard = true });
var cache = builder.AddAkkaKv("cache");
builder.AddExecutable("client", "bash", ".", "-c", Client).WithReference(cache).WaitFor(cache);

using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(5));
await using var application = builder.Build();
await application.StartAsync(deadline.Token);
var client = await application.ResourceNotifications.WaitForResourceAsync("client", update => update.Snapshot.ExitCode is >= 0, deadline.Token);
await application.StopAsync(deadline.Token);
return client.Snapshot.ExitCode!.Value;
