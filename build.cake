// dotnet tool restore && dotnet cake --target=Test
// Each target runs the same commands that a developer would type.

using System.Formats.Tar;
using System.IO.Compression;

var target = Argument("target", "Test");
var configuration = Argument("configuration", "Release");
var solution = "AkkaKv.sln";
var artifacts = Directory("artifacts");

Task("Build")
    .Description("Restores and builds everything; warnings are errors, the code style included.")
    .Does(() =>
{
    DotNetBuild(solution, new DotNetBuildSettings { Configuration = configuration });
    DotNetFormat(solution, new DotNetFormatSettings { VerifyNoChanges = true, NoRestore = true });
});

Task("Test")
    .Description("Unit tests, the simulator, hosting, and real processes once for each topology.")
    .IsDependentOn("Build")
    .Does(() => RunTests(solution));

Task("Simulate")
    .Description("The deterministic simulation alone; --seeds=N or --minutes=N for more worlds than the tests run, from --from=SEED on; --seed=N to replay one.")
    .IsDependentOn("Build")
    .Does(() =>
{
    if (HasArgument("seed"))
        DotNetRun("tests/AkkaKv.Simulation", $"--seed {Argument<string>("seed")} --trace", new DotNetRunSettings { Configuration = configuration, NoBuild = true });
    else if (HasArgument("seeds") || HasArgument("minutes"))
        DotNetRun("tests/AkkaKv.Simulation", PassOn("seeds", "minutes", "from"), new DotNetRunSettings { Configuration = configuration, NoBuild = true });
    else
        DotNetTest("tests/AkkaKv.Simulation", new DotNetTestSettings { Configuration = configuration, NoBuild = true, Filter = "FullyQualifiedName~AkkaKv" });
});

Task("Mutants")
    .Description("Makes known mistakes in a copy of the cores, and shows which check finds each; --only=TEXT chooses some, --worlds=N gives them to random simulated clusters.")
    .IsDependentOn("Build")
    .Does(() => RunProof($"mutants {PassOn("only", "worlds")}"));

Task("Soak")
    .Description("Members of akkakv start under load with random faults, and a verdict; --minutes=N, --seed=N.")
    .IsDependentOn("Build")
    .Does(() => RunProof($"soak --minutes {Argument("minutes", "10")}" + (HasArgument("seed") ? $" --seed {Argument<string>("seed")}" : "")));

Task("Endurance")
    .Description("As root, in network namespaces: the long soak, with job queues, a cache and faults, which also fails on growth; --minutes=N, --seed=N.")
    .IsDependentOn("Build")
    .IsDependentOn("Publish")
    .Does(() => RunScript($"tests/try-endurance artifacts/akkakv/akkakv {PassOn("minutes", "seed")}"));

Task("Fuzz")
    .Description("Everything that parses bytes from outside; --minutes=N, --seed=N.")
    .IsDependentOn("Build")
    .Does(() => RunProof($"fuzz --minutes {Argument("minutes", "5")}" + (HasArgument("seed") ? $" --seed {Argument<string>("seed")}" : "")));

Task("EndToEnd")
    .Description("All tests with real processes and real clients. Tests whose real peers are missing say so and are skipped.")
    .IsDependentOn("Build")
    .Does(() => RunEndToEnd("AkkaKv.EndToEnd.Tests"));

Task("Long")
    .Description("The slowest tests and the pinned random worlds, of which .ci/run takes one share; and a short run of the long soak.")
    .IsDependentOn("Build")
    .IsDependentOn("Publish")
    .Does(() =>
{
    RunScript("tests/build-released");
    var settings = new DotNetTestSettings { Configuration = configuration, NoBuild = true, Filter = "Suite=Long" };
    settings.ArgumentCustomization = arguments => arguments.Append("-m:1");
    settings.EnvironmentVariables["LIBRARIES_AT_WORK"] = "1";
    settings.EnvironmentVariables["RELEASED_PROGRAM"] = MakeAbsolute(artifacts + File("released/akkakv")).FullPath;
    DotNetTest("AkkaKv.sln", settings);
    RunScript("tests/try-endurance artifacts/akkakv/akkakv --minutes 5");
});

Task("Machines")
    .Description("As root, in network namespaces: job queues through faults of machines, with --jobs=N, and machines that join and leave.")
    .IsDependentOn("Build")
    .IsDependentOn("Publish")
    .Does(() =>
{
    RunScript($"tests/try-main-job {Argument("jobs", "10000")}");
    var code = StartProcess("python3", "tests/try-machines artifacts/akkakv/akkakv");
    if (code != 0) throw new CakeException($"tests/try-machines failed (exit code {code}).");
});

Task("Differential")
    .Description("Random commands, sessions and redis.conf files against redis-server; --seeds=N for each group of commands, --sessions=N, --files=N.")
    .IsDependentOn("Build")
    .Does(() =>
{
    RunEndToEnd("Differential", ("DIFFERENTIAL_SEEDS", Argument("seeds", "20")), ("DIFFERENTIAL_SESSIONS", Argument("sessions", "500")));
    RunEndToEnd("RandomRedisConf", ("REDIS_CONF_SEEDS", Argument("files", "200")));
});

Task("Libraries")
    .Description("Client libraries of five languages at work while masters change and slots move, and job frameworks through --kills=N with --jobs=N. Each part needs the whole machine.")
    .IsDependentOn("Build")
    .Does(() =>
{
    RunEndToEnd("ClientLibraryFailover", ("LIBRARIES_AT_WORK", "1"));
    RunEndToEnd("ShardedClientLibrary", ("LIBRARIES_AT_WORK", "1"));
    RunEndToEnd("JobFrameworkTests", ("LIBRARIES_AT_WORK", "1"), ("FRAMEWORK_JOBS", Argument("jobs", "10000")), ("MASTER_KILLS", Argument("kills", "10")));
});

Task("Upgrade")
    .Description("Builds the last release from git history, and upgrades a cluster of it process by process.")
    .IsDependentOn("Build")
    .Does(() =>
{
    var code = StartProcess("bash", new ProcessSettings { Arguments = "tests/build-released" });
    if (code != 0) throw new CakeException($"tests/build-released failed (exit code {code}).");
    RunEndToEnd("RollingUpgrade", ("RELEASED_PROGRAM", MakeAbsolute(artifacts + File("released/akkakv")).FullPath));
});

Task("Bench")
    .Description("Checks that no command allocates or stalls, and writes a report into artifacts/benchmarks. --quick: tiny sizes. --filter=NAME: BenchmarkDotNet instead.")
    .IsDependentOn("Build")
    .IsDependentOn("Publish")
    .Does(() =>
{
    if (HasArgument("filter"))
    {
        RunBenchmarks($"--filter {Argument<string>("filter")}");
        return;
    }
    var quick = HasArgument("quick") ? " --quick" : "";
    RunBenchmarks("--quick");
    RunBenchmarks("report" + quick);
    RunBenchmarks("growth" + quick);
});

Task("Publish")
    .Description("The executable and what it needs, into artifacts/akkakv.")
    .Does(() =>
{
    CleanDirectory(artifacts + Directory("akkakv"));
    DotNetPublish("src/AkkaKv.Server", new DotNetPublishSettings { Configuration = configuration, OutputDirectory = artifacts + Directory("akkakv") });
});

Task("Archives")
    .Description("Self-contained archives for Linux, Windows and macOS, and their checksums, into artifacts/archives; --runtimes=A,B chooses some, --precompile=false is quicker.")
    .Does(() =>
{
    var runtimes = Argument("runtimes", "linux-x64,linux-arm64,linux-musl-x64,linux-musl-arm64,win-x64,osx-x64,osx-arm64").Split(',');
    var query = new ProcessSettings { Arguments = "msbuild src/AkkaKv.Server -getProperty:Version", RedirectStandardOutput = true };
    var code = StartProcess("dotnet", query, out var lines);
    if (code != 0) throw new CakeException($"The version could not be read (exit code {code}).");
    var version = lines.Last().Trim();
    var output = artifacts + Directory("archives");
    CleanDirectory(output);

    // A mirror of NuGet may lack the packages of a runtime. That is a failure only if the runtime was asked for by name, or if it leaves no archive.
    var unavailable = new List<string>();
    foreach (var runtime in runtimes)
    {
        if (TryRestore(runtime)) BuildArchive(runtime, MakeAbsolute(output + Directory($"akkakv-{version}-{runtime}")));
        else unavailable.Add(runtime);
    }

    if (unavailable.Count == 0) return;
    var message = $"No archive was built for {string.Join(", ", unavailable)}, whose packages could not be restored; the reason stands above.";
    if (HasArgument("runtimes") || unavailable.Count == runtimes.Length) throw new CakeException(message);
    Warning($"{message} The others are in {output}.");
});

Task("Platforms")
    .Description("A smoke test of the builds for musl, for arm64 under qemu, and for Windows under Wine.")
    .Does(() => RunScript("tests/try-platforms"));

Task("Packages")
    .Description("Uses the library and the tool from their packages, and the library from a clone inside another repository.")
    .Does(() => RunScript("tests/try-packages"));

Task("Docker")
    .Description("Builds the images, and tries every compose file: a failover, two shards, scaling, and the image in the place of Redis.")
    .Does(() => RunScript("docker/try-topology"));

Task("Kubernetes")
    .Description("The Helm chart on a real Kubernetes, under a client that checks its writes: deleted pods, scaling, upgrades, a restore.")
    .Does(() => RunScript("tests/kubernetes/run all"));

string ArchiveOptions(string runtime) =>
    $"src/AkkaKv.Server -r {runtime} -v quiet -p:SelfContained=true -p:RunAnalyzers=false -p:PublishReadyToRun={Argument("precompile", "true")}";

bool TryRestore(string runtime) => StartProcess("dotnet", $"restore {ArchiveOptions(runtime)}") == 0;

void BuildArchive(string runtime, DirectoryPath folder)
{
    var code = StartProcess("dotnet", $"publish {ArchiveOptions(runtime)} -c {configuration} -o \"{folder}\"");
    if (code != 0) throw new CakeException($"The build for {runtime} failed (exit code {code}).");
    CopyFileToDirectory("LICENSE", folder);
    var archive = runtime.StartsWith("win-") ? WriteZip(folder) : WriteTar(folder);
    System.IO.File.AppendAllText($"{archive.GetDirectory()}/SHA256SUMS", $"{CalculateFileHash(archive).ToHex()}  {archive.GetFilename()}\n");
    DeleteDirectory(folder, new DeleteDirectorySettings { Recursive = true });
    Information(archive.FullPath);
}

FilePath WriteZip(DirectoryPath folder)
{
    ZipFile.CreateFromDirectory(folder.FullPath, $"{folder}.zip", CompressionLevel.Optimal, includeBaseDirectory: true);
    return $"{folder}.zip";
}

// The modes are set here, because files that were built on Windows have none, and an archive should not name the user who built it.
FilePath WriteTar(DirectoryPath folder)
{
    using var tar = new TarWriter(new GZipStream(System.IO.File.Create($"{folder}.tar.gz"), CompressionLevel.Optimal));
    foreach (var file in GetFiles($"{folder}/**/*").OrderBy(file => file.FullPath, StringComparer.Ordinal))
    {
        using var content = System.IO.File.OpenRead(file.FullPath);
        var mode = file.GetFilename().FullPath is "akkakv" or "createdump" ? "755" : "644";
        tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, folder.GetDirectoryName() + file.FullPath[folder.FullPath.Length..])
        {
            DataStream = content,
            Mode = (UnixFileMode)Convert.ToInt32(mode, 8),
        });
    }
    return $"{folder}.tar.gz";
}

void RunScript(string command)
{
    var code = StartProcess("bash", new ProcessSettings { Arguments = command });
    if (code == 77) Warning($"{command} was not tried; the reason stands above.");
    else if (code != 0) throw new CakeException($"{command} failed (exit code {code}).");
}

string PassOn(params string[] names) => string.Join(" ", names.Where(name => HasArgument(name)).Select(name => $"--{name} \"{Argument<string>(name)}\""));

void RunEndToEnd(string tests, params (string Name, string Value)[] variables) => DotNetTest("tests/AkkaKv.EndToEnd.Tests", new DotNetTestSettings
{
    Configuration = configuration,
    NoBuild = true,
    Filter = $"FullyQualifiedName~{tests}",
    EnvironmentVariables = variables.ToDictionary(variable => variable.Name, variable => variable.Value),
});

// The benchmarks are built again, because the build of the solution has assertions.
void RunBenchmarks(string arguments) =>
    DotNetRun("tests/AkkaKv.Benchmarks", arguments, new DotNetRunSettings { Configuration = configuration });

void RunProof(string arguments) =>
    DotNetRun("tests/AkkaKv.Proof", arguments, new DotNetRunSettings { Configuration = configuration, NoBuild = true });

void RunTests(string project) =>
    DotNetTest(project, new DotNetTestSettings { Configuration = configuration, NoBuild = true });

RunTarget(target);
