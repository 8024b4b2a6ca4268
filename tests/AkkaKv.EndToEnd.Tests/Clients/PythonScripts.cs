using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>The scripts under python-clients.</summary>
public static class PythonScripts
{
    /// <summary>The name under which tests/install-peers installs a Python interpreter with a current redis-py.</summary>
    public const string RedisPy = "python-redis-7";

    /// <summary>
    /// The name under which tests/install-peers installs a Python interpreter with RedisVL. It is separate because RedisVL needs an older redis-py.
    /// </summary>
    public const string RedisVl = "python-redisvl";

    /// <summary>Runs a script to its end and asserts that it reports success.</summary>
    public static async Task RunAsync(string python, string script, params object[] arguments)
    {
        string path = Path.Combine(AppContext.BaseDirectory, "python-clients", script);
        (int code, string output) = await TestProcess.RunAsync(python, [path, .. arguments.Select(argument => $"{argument}")]);
        Assert.True(code == 0, output);
        Assert.EndsWith("done", output);
    }
}
