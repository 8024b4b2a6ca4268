using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;

namespace AkkaKv.Protocol;

/// <summary>Where the machines of a cluster are that have changed their addresses. It is thread-safe.</summary>
/// <remarks>
/// <para>
/// A machine is known for life by its first address: in rosters, quorums, votes and leases. That address is a name from then on, which the members look up
/// here when they connect. So a change of address needs no agreement, and works while no majority is in touch.
/// </para>
/// <para>
/// Only a machine itself changes its entry, and the higher version wins. An old entry may lead to another machine, which both handshakes notice.
/// </para>
/// </remarks>
public sealed class AddressBook
{
    /// <summary>The longest text that is read. It has room for thousands of machines.</summary>
    public const int TextLengthMax = 256 * 1024;

    /// <summary>Finds IPv6 addresses with and without brackets, and then words that may be names or IPv4 addresses.</summary>
    private static readonly Lazy<Regex> HostPattern = new(() => new Regex(
        @"(?<![\w./-])(\[(?<host>[0-9a-f:]+)\](?<port>:\d+)|(?<host>[0-9a-f]*(:[0-9a-f]*){2,7})(?<=[0-9a-f])|(?<host>[\w-]+(\.[\w-]+)*)(?<port>:\d+)?)",
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant));

    private readonly Lock _gate = new();
    private volatile ImmutableSortedDictionary<string, Entry> _entries = ImmutableSortedDictionary.Create<string, Entry>(StringComparer.Ordinal);
    private volatile string _text = "";

    /// <summary>Whether no machine has ever changed its address.</summary>
    public bool IsEmpty => _text.Length == 0;

    /// <summary>The form in files and messages: a line for each machine, with its first address, its present one and the version.</summary>
    public string Text => _text;

    /// <summary>Reads <see cref="Text"/>; null if it is malformed.</summary>
    public static AddressBook? Parse(string text)
    {
        if (text.Length > TextLengthMax)
        {
            return null;
        }

        var entries = ImmutableSortedDictionary.CreateBuilder<string, Entry>(StringComparer.Ordinal);
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            if (line.Split(' ') is not [var name, var address, var number] || !IsHost(name) || !IsHost(address)
                || !long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var version) || version == long.MaxValue)
            {
                return null;
            }

            entries[name] = new Entry(address, version);
        }

        var book = new AddressBook();
        book.Replace(entries.ToImmutable());
        return book;
    }

    /// <summary>The present address of the machine with this first address. Any other host is returned as it is.</summary>
    public string Resolve(string host) => _entries.TryGetValue(host, out var entry) ? entry.Address : host;

    /// <inheritdoc cref="Resolve(string)"/>
    public HostPort Resolve(HostPort address) => address with { Host = Resolve(address.Host) };

    /// <summary>Replaces the machines' first addresses in a text for operators with their present ones. Paths stay as they are.</summary>
    public string Translate(string text) => IsEmpty ? text : HostPattern.Value.Replace(text, found =>
    {
        var (host, port) = (found.Groups["host"].Value, found.Groups["port"]);
        return !_entries.TryGetValue(host, out var entry) ? found.Value
            : port.Success && entry.Address.Contains(':', StringComparison.Ordinal) ? $"[{entry.Address}]{port.Value}"
            : entry.Address + port.Value;
    });

    /// <summary>Records a machine's new address. The version follows the date, so that it also rises if the machine has lost its book.</summary>
    public void Move(string name, string address, long unixMs)
    {
        lock (_gate)
        {
            Replace(_entries.SetItem(name, new Entry(address, Math.Max(unixMs, (_entries.GetValueOrDefault(name)?.Version ?? 0) + 1))));
        }
    }

    /// <summary>Takes another book's newer entries.</summary>
    /// <param name="other">The other book.</param>
    /// <param name="ownName">A running machine's own name, whose address no other machine may change; null to take all.</param>
    public void Merge(AddressBook other, string? ownName)
    {
        lock (_gate)
        {
            Replace(_entries.SetItems(other._entries.Where(
                theirs => other.IsNewerThan(this, theirs.Key) && (theirs.Key != ownName || theirs.Value.Address == Resolve(ownName)))));
        }
    }

    /// <summary>Whether this book has a later entry for a machine than another book.</summary>
    public bool IsNewerThan(AddressBook other, string name) =>
        _entries.TryGetValue(name, out var own) && own.Version > (other._entries.GetValueOrDefault(name)?.Version ?? -1);

    /// <summary>
    /// The name for a machine that joins at an address. It replaces one that was last there, and has lost its disk. If the address is the name of a machine
    /// that has moved away, the newcomer needs another.
    /// </summary>
    public string ChooseName(string address)
    {
        var entries = _entries;
        if (entries.Where(entry => entry.Value.Address == address).OrderBy(entry => entry.Value.Version).LastOrDefault().Key is { } predecessor)
        {
            return predecessor;
        }

        var name = address;
        for (var number = 2; entries.ContainsKey(name); number++)
        {
            name = string.Create(CultureInfo.InvariantCulture, $"machine{number}-{address.Replace(':', '-').Replace('.', '-')}");
        }

        return name;
    }

    private static bool IsHost(string host) => host.Length is > 0 and <= byte.MaxValue && host.All(letter => letter is > ' ' and <= '~');

    private void Replace(ImmutableSortedDictionary<string, Entry> entries)
    {
        _entries = entries;
        _text = string.Concat(
            entries.Select(entry => string.Create(CultureInfo.InvariantCulture, $"{entry.Key} {entry.Value.Address} {entry.Value.Version}\n")));
    }

    private sealed record Entry(string Address, long Version);
}
