using AkkaKv.Engine.Sessions;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Json;

/// <summary>
/// The base class for JSON command tests, with a data node that holds a document at the key <c>j</c>. Backticks stand for double quotes in documents, requests
/// and replies.
/// </summary>
public abstract class JsonCommandTestBase : IDisposable
{
    private protected TestNode Node { get; } = new();

    protected string Document => Shown(Node.Do("JSON.GET", "j").Text);

    public void Dispose()
    {
        Node.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static string Nested(int depth) => new string('[', depth) + new string(']', depth);

    protected static string Repeated(string text, int count, string separator = "") => string.Join(separator, Enumerable.Repeat(text, count));

    protected void Given(string document)
    {
        Assert.Equal("OK", Ask("JSON.SET", "j", "$", document));
        Node.Replication.DropPropagated();
    }

    protected string Ask(params string[] arguments) => Shown(Node.Ask([.. arguments.Select(argument => argument.Replace('`', '"'))]));

    protected string Line(string line) => Ask(line.Split(' '));

    /// <summary>The text that JSON.GET answers, or the error.</summary>
    protected string Get(string path) => Shown(Node.Do("JSON.GET", "j", path.Replace('`', '"')).Text);

    protected void AssertRefused(string error, params string[] arguments)
    {
        string before = Document;
        Node.Replication.DropPropagated();
        Assert.StartsWith("(error) " + error, Ask(arguments));
        Assert.Equal(before, Document);
        Assert.Empty(Node.Propagated);
    }

    private protected TestClient ConnectMaster()
    {
        TestClient master = Node.Connect();
        master.Session.Kind = SessionKind.Master;
        return master;
    }

    private static string Shown(string text) => text.Replace('"', '`');
}
