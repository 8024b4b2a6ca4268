using System.ComponentModel;
using System.Diagnostics;
using System.Net;
using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;

namespace AkkaKv.Benchmarks.Failover;

/// <summary>
/// Simulates separate hosts with Linux network namespaces on one bridge, so that one host can be partitioned like a real one. All namespaces, including the
/// bridge's, are unnamed and vanish with their last process. Every process in them dies with the process that created the network, however that ends.
/// </summary>
internal sealed partial class NetworkNamespaceTestbed : IDisposable
{
    private const int NewNetwork = 0x40000000; // CLONE_NEWNET
    private const string Bridge = "switch";

    private static readonly string[] Programs = ["ip", "unshare", "nsenter", "setpriv"];

    // For each simulated host, a process that keeps the host's network namespace alive until the process's standard input is closed.
    private readonly Dictionary<IPAddress, Process> _hosts = [];

    private readonly List<Process> _wires = [];

    private NetworkNamespaceTestbed()
    {
        Run("ip", "link", "set", "lo", "up");
        Run("ip", "link", "add", Bridge, "type", "bridge");
        Run("ip", "address", "add", $"{Center}/24", "dev", Bridge);
        Run("ip", "link", "set", Bridge, "up");
    }

    /// <summary>
    /// The address of the central simulated host, which runs the failover trials and every process that is never partitioned from the network.
    /// </summary>
    public static IPAddress Center { get; } = Address(1);

    /// <summary>Why this machine cannot create the network; null if it can.</summary>
    public static string? WhyUnavailable =>
        !OperatingSystem.IsLinux() ? "needs network namespaces of Linux"
        : !Environment.IsPrivilegedProcess ? "needs root, to make network namespaces"
        : Programs.FirstOrDefault(program => !IsInstalled(program)) is { } missing ? $"needs the program {missing}"
        : null;

    /// <summary>
    /// Creates the simulated network and runs <paramref name="work"/> on its central host. The processes, threads and sockets that it creates belong to that
    /// host's network namespace.
    /// </summary>
    /// <exception cref="InvalidOperationException">The system refuses to make the network.</exception>
    public static void Use(Action<NetworkNamespaceTestbed> work)
    {
        ExceptionDispatchInfo? failure = null;
        // Use a dedicated thread: it can have its own network namespace, which its child processes inherit. Their parent-death signals are bound to the thread
        // too.
        var thread = new Thread(() =>
        {
            try
            {
                if (Unshare(NewNetwork) != 0)
                {
                    throw new InvalidOperationException($"No network namespace: {new Win32Exception(Marshal.GetLastPInvokeError()).Message}");
                }

                using var network = new NetworkNamespaceTestbed();
                work(network);
            }
            catch (Exception e)
            {
                failure = ExceptionDispatchInfo.Capture(e);
            }
        });
        thread.Start();
        thread.Join();
        failure?.Throw();
    }

    /// <summary>Creates another simulated host and returns its address.</summary>
    public IPAddress AddHost()
    {
        var address = Address(_hosts.Count + 2);
        var keeper = Process.Start(
            new ProcessStartInfo("unshare", ["--net", "sh", "-c", "echo; exec cat"]) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        _hosts[address] = keeper;
        keeper.StandardOutput.ReadLine(); // the namespace is there now
        var link = Link(address);
        Run("ip", "link", "add", link, "type", "veth", "peer", "name", "eth0", "netns", $"{keeper.Id}");
        Run("ip", "link", "set", link, "master", Bridge, "up");
        foreach (var command in (string[])["link set lo up", $"address add {address}/24 dev eth0", "link set eth0 up"])
        {
            Run("nsenter", ["--net", "--target", $"{keeper.Id}", "ip", .. command.Split(' ')]);
        }

        return address;
    }

    /// <summary>Builds the start info for a program on a simulated host. The program is killed if it is still running when the trials end.</summary>
    public ProcessStartInfo StartInfo(IPAddress host, string program, IEnumerable<string> arguments)
    {
        string[] entrance = _hosts.TryGetValue(host, out var keeper) ? ["nsenter", "--net", "--target", $"{keeper.Id}"] : [];
        return new ProcessStartInfo("setpriv", ["--pdeathsig", "KILL", .. entrance, program, .. arguments]);
    }

    /// <summary>The id of a process in a host's network namespace.</summary>
    public int ProcessOn(IPAddress host) => _hosts[host].Id;

    /// <summary>Delays the packets that a host sends. VDE's wirefilter does it, because not every kernel has netem.</summary>
    public void Delay(IPAddress host, int milliseconds, string socketDirectory)
    {
        var link = Link(host);
        string[] commands =
        [
            $"tuntap add {link}a mode tap", $"tuntap add {link}b mode tap", $"link add {link}s type bridge", $"link set {link}s up",
            $"link set {link} master {link}s", $"link set {link}a master {link}s up", $"link set {link}b master {Bridge} up",
        ];
        Array.ForEach(commands, command => Run("ip", command.Split(' ')));
        var socket = Path.Combine(socketDirectory, link);
        StartWire("vde_switch", "--hub", "--tap", $"{link}a", "--sock", socket);
        if (!SpinWait.SpinUntil(() => File.Exists(Path.Combine(socket, "ctl")), TimeSpan.FromSeconds(10)))
        {
            throw new InvalidOperationException("vde_switch did not start.");
        }

        StartWire("wirefilter", "-v", $"{socket}:tap://{link}b", "-d", $"LR{milliseconds}");

        void StartWire(string program, params string[] arguments)
        {
            var start = StartInfo(Center, program, arguments);
            start.RedirectStandardInput = start.RedirectStandardOutput = true;
            _wires.Add(Process.Start(start)!);
        }
    }

    /// <summary>Cuts a host off from all others: packets are silently dropped in both directions.</summary>
    public static void Cut(IPAddress host) => Run("ip", "link", "set", Link(host), "down");

    /// <summary>Reconnects a host that was cut off.</summary>
    public static void Heal(IPAddress host) => Run("ip", "link", "set", Link(host), "up");

    public void Dispose()
    {
        foreach (var wire in _wires)
        {
            wire.Kill();
            wire.Dispose();
        }

        foreach (var keeper in _hosts.Values)
        {
            keeper.StandardInput.Close();
            keeper.WaitForExit();
            keeper.Dispose();
        }
    }

    // The simulated hosts' addresses are private to the namespaces, so they cannot conflict with real ones.
    private static IPAddress Address(int number) => new([10, 77, 0, (byte)number]);

    private static string Link(IPAddress host) => $"host-{host.GetAddressBytes()[^1]}";

    private static bool IsInstalled(string program) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator).Any(directory => File.Exists(Path.Combine(directory, program)));

    private static void Run(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardError = true })!;
        var problem = process.StandardError.ReadToEnd();
        process.WaitForExit();
        if (process.ExitCode != 0)
        {
            throw new InvalidOperationException($"{program} {string.Join(' ', arguments)}: {problem.Trim()}");
        }
    }

    [LibraryImport("libc", EntryPoint = "unshare", SetLastError = true)]
    private static partial int Unshare(int flags);
}
