using AkkaKv.EndToEnd.Tests.Clients;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Manual;

/// <summary>Runs the programs of docs/guides/connecting.md, with only their addresses changed, while machines freeze and are killed.</summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class ConnectingGuideTests : IDisposable
{
    private readonly TestDirectory _directory = new();
    private readonly Dictionary<string, TestProcess> _programs = [];

    [RequiresPythonAndNodeJsFact]
    public async Task The_programs_in_Python_Node_and_CSharp_go_on_whichever_machine_is_killed()
    {
        using StartedCluster cluster = await StartClusterAsync();
        Write(cluster, "python", "count.py");
        Write(cluster, "javascript", "count.mjs");
        Directory.CreateSymbolicLink(PathOf("node_modules"), Path.Combine(NodeJsScripts.ScriptFolder!, "node_modules"));
        Write(cluster, "csharp", "count.cs");
        WriteProject();
        await CompileAsync("dotnet", "build", "Count.csproj", "--output", "out", "--disable-build-servers");

        Start(cluster, "Python", PythonScripts.RedisPy, "count.py");
        Start(cluster, "Node.js", "node", "count.mjs");
        Start(cluster, "C#", "dotnet", "out/Count.dll");
        await FailMachinesAsync(cluster);
    }

    [RequiresRedigoFact]
    public async Task The_program_in_Go_goes_on_whichever_machine_is_killed()
    {
        using StartedCluster cluster = await StartClusterAsync();
        Write(cluster, "go", "count.go");
        await CompileAsync("GO111MODULE=off", $"GOPATH={RequiresRedigoFactAttribute.GoPath}", "CGO_ENABLED=0", "go", "build", "count.go");

        Start(cluster, "Go", PathOf("count"));
        await FailMachinesAsync(cluster);
    }

    public void Dispose()
    {
        foreach (TestProcess program in _programs.Values)
        {
            program.Dispose();
        }

        _directory.Dispose();
    }

    private static int CountSuccesses(TestProcess program) => program.Output.Split('\n').Count(line => line.StartsWith("visits: ", StringComparison.Ordinal));

    private string PathOf(string name) => Path.Combine(_directory.FullName, name);

    private void Write(StartedCluster cluster, string language, string file)
    {
        string program = MarkdownPage.Named("connecting.md").ReadProgram(language);
        foreach ((int index, ClusterMember member) in cluster.Members.Index())
        {
            program = program.Replace($"10.0.0.{11 + index}", member.Host);
        }

        File.WriteAllText(PathOf(file), program);
    }

    /// <summary>The project refers to the library that these tests use, so nothing is downloaded.</summary>
    private void WriteProject() => File.WriteAllText(PathOf("Count.csproj"), $"""
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup>
            <OutputType>Exe</OutputType>
            <TargetFramework>net{Environment.Version.Major}.0</TargetFramework>
            <ImplicitUsings>enable</ImplicitUsings>
            <EnableDefaultItems>false</EnableDefaultItems>
          </PropertyGroup>
          <ItemGroup>
            <Compile Include="count.cs" />
            <Reference Include="{typeof(StackExchange.Redis.ConnectionMultiplexer).Assembly.Location}" />
          </ItemGroup>
        </Project>
        """);

    private async Task<StartedCluster> StartClusterAsync()
    {
        StartedCluster cluster = await StartedCluster.StartAsync(members: 3, new StartedClusterOptions { UsesTls = true });

        // A compiler may keep the members from the processor.
        cluster.ExpectFaults();
        File.Copy(cluster.Members[0].PathOf("ca.crt"), PathOf("ca.crt"));
        return cluster;
    }

    private async Task CompileAsync(params string[] command)
    {
        using var compiler = TestProcess.Start("env", ["--chdir", _directory.FullName, .. command]);
        Assert.True(await compiler.EndAsync(StartedCluster.Patience) == 0, compiler.Output);
    }

    private async Task FailMachinesAsync(StartedCluster cluster)
    {
        await AwaitCountingAsync("all machines");

        // The programs begin at the first machine. A frozen one closes no connection, so only their time-outs move them on.
        cluster.Members[0].Freeze();
        await AwaitCountingAsync("a silent machine");
        cluster.Members[0].Resume();

        foreach (ClusterMember member in cluster.Members)
        {
            await cluster.AwaitHealthyAsync();
            await member.KillAsync();
            await AwaitCountingAsync($"{member} killed");
            await member.RestartAsync();
        }
    }

    private void Start(StartedCluster cluster, string language, params string[] command) =>
        _programs[language] = TestProcess.Start("env", ["--chdir", _directory.FullName, $"KV_PASSWORD={cluster.Password}", .. command]);

    /// <summary>Waits for two more replies, because one may have been on its way before the fault.</summary>
    private Task AwaitCountingAsync(string situation) => Task.WhenAll(_programs.Select(async entry =>
    {
        int before = CountSuccesses(entry.Value);
        try
        {
            await Eventually.TrueAsync(
                $"{entry.Key} to count with {situation}", () => Task.FromResult(CountSuccesses(entry.Value) >= before + 2), StartedCluster.Patience);
        }
        catch (TimeoutException e)
        {
            Assert.Fail($"{e.Message}\n{entry.Value.Output}");
        }
    }));
}

/// <summary>A test that needs redis-py 7 and the packages of node-clients.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class RequiresPythonAndNodeJsFactAttribute : FactAttribute
{
    /// <summary>Skips the test unless both are installed.</summary>
    public RequiresPythonAndNodeJsFactAttribute() => Skip = NodeJsScripts.WhyMissing() ?? InstalledPrograms.WhyMissing(PythonScripts.RedisPy);
}

/// <summary>A test that needs Go and Debian's package of Redigo.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class RequiresRedigoFactAttribute : FactAttribute
{
    /// <summary>Where Debian installs Go libraries.</summary>
    public const string GoPath = "/usr/share/gocode";

    /// <summary>Skips the test unless both are installed.</summary>
    public RequiresRedigoFactAttribute() => Skip = InstalledPrograms.WhyMissing("go")
        ?? (Directory.Exists($"{GoPath}/src/github.com/gomodule/redigo") ? null : "needs Debian's package golang-github-gomodule-redigo-dev");
}
