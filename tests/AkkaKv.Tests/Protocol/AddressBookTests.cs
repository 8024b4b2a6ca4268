using AkkaKv.Protocol;

namespace AkkaKv.Tests.Protocol;

public sealed class AddressBookTests
{
    [Fact]
    public void The_newer_entry_wins_except_for_a_running_machines_own()
    {
        var book = AddressBook.Parse("a x 5\nb y 5\nown here 5\n")!;

        book.Merge(AddressBook.Parse("a older 4\nb newer 6\nc first 1\nown elsewhere 9\n")!, ownName: "own");

        Assert.Equal("a x 5\nb newer 6\nc first 1\nown here 5\n", book.Text);
        book.Move("b", "again", unixMs: 2);
        Assert.Contains("b again 7\n", book.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("10.0.0.9", "10.0.0.9")]
    [InlineData("10.1.0.1", "10.0.0.1")]
    [InlineData("10.0.0.1", "machine3-10-0-0-1")]
    public void A_newcomer_replaces_the_machine_that_was_at_its_address_and_no_other(string address, string name) =>
        Assert.Equal(name, AddressBook.Parse("10.0.0.1 10.1.0.1 1\nmachine2-10-0-0-1 10.2.0.1 2")!.ChooseName(address));

    [Theory]
    [InlineData("10.0.0.1 and 10.0.0.2:6380 are down.", "10.0.0.2 and 10.0.0.1:6380 are down.")]
    [InlineData("10.0.0.11, 110.0.0.1 and /node/10.0.0.1/dump.rdb", "10.0.0.11, 110.0.0.1 and /node/10.0.0.1/dump.rdb")]
    [InlineData("Start 10.0.0.1.", "Start 10.0.0.2.")]
    [InlineData("kv1:26379 (kv1), not kv1.example.com", "[fd00::9]:26379 (fd00::9), not kv1.example.com")]
    [InlineData("[fd00::1]:6380, fd00::1: down, fd00::12", "10.0.0.7:6380, 10.0.0.7: down, fd00::12")]
    public void A_text_gets_the_present_addresses(string text, string expected) =>
        Assert.Equal(expected, AddressBook.Parse("10.0.0.1 10.0.0.2 1\n10.0.0.2 10.0.0.1 1\nkv1 fd00::9 1\nfd00::1 10.0.0.7 1")!.Translate(text));

    [Fact]
    public void A_mutated_text_is_refused_or_read_back_as_it_is_written()
    {
        var random = new Random(1);
        var refused = 0;
        for (var round = 0; round < 5_000; round++)
        {
            var letters = "10.0.0.1 fd00::1 1798000000000\nkv1 kv2 7\n".ToCharArray();
            letters[random.Next(letters.Length)] = (char)random.Next(200);
            if (AddressBook.Parse(new string(letters, 0, random.Next(letters.Length + 1))) is { } book)
            {
                Assert.Equal(book.Text, AddressBook.Parse(book.Text)!.Text);
            }
            else
            {
                refused++;
            }
        }

        Assert.InRange(refused, 1, 4_999);
    }
}
